import { useState } from 'react'

import type {
  ClusterDraft,
  ClusterSecurity,
  ClusterTrial,
  ConfiguredCluster,
  ServiceKey,
  Upload,
} from '../../data/api.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import type { Preview } from '../../components/action.tsx'
import { Checkbox, Field, Select } from '../../components/fields.tsx'
import { Notice } from '../../components/status.tsx'
import type { Entries } from '../../text/entries.ts'

export const SERVICES: readonly { key: ServiceKey; label: string; example: string }[] = [
  { key: 'schema.registry.url', label: 'Schema registry', example: 'http://registry:8081' },
  { key: 'connect.url', label: 'Connect', example: 'http://connect:8083' },
  { key: 'ksqldb.url', label: 'SQL server or ksqlDB', example: 'http://sql:8088' },
  { key: 'metrics.urls', label: 'Metrics', example: 'http://kafka:9404/metrics' },
]
const MECHANISMS = ['None', 'SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const
const MAX_FILE_BYTES = 1_000_000
const SECRET = { type: 'password', autoComplete: 'new-password' }

/** Adds a cluster, or changes the given one. The preview tries its addresses. */
export function SaveCluster({ cluster }: { cluster?: ConfiguredCluster }) {
  const preview = async (form: Entries): Promise<Preview> => {
    const draft = await buildDraft(form, cluster)
    const trials = await call('tryCluster', draft)
    return {
      content: trials.map((trial) => <Trial key={trial.key} trial={trial} />),
      run: trials.every(({ error }) => error === null)
        ? () => call('saveCluster', draft)
        : undefined,
    }
  }
  return (
    <Action
      label={cluster ? 'Edit' : 'Add cluster'}
      title={cluster ? `Edit ${cluster.name}` : 'Add cluster'}
      isPrimary={cluster === undefined}
      isWide
      submit="Save"
      done="Saved the cluster."
      preview={preview}
    >
      {cluster && (
        <Notice tone="note">
          Saving ends the sessions at {cluster.name}, and its history of lag starts again.
        </Notice>
      )}
      <div className="fields">
        {!cluster && (
          <Field
            label="Name"
            name="name"
            required
            pattern="[\w\-]+"
            hint="Letters, digits, - and _"
          />
        )}
        <Field
          label="Bootstrap servers"
          name="servers"
          required
          placeholder="kafka1:9092,kafka2:9092"
          defaultValue={cluster?.bootstrapServers}
        />
      </div>
      <SecurityFields stored={cluster?.security} />
      <div className="fields wide">
        {SERVICES.map(({ key, label, example }) => (
          <Field
            key={key}
            label={`${label} URL`}
            name={key}
            placeholder={example}
            defaultValue={cluster?.services[key]}
          />
        ))}
      </div>
    </Action>
  )
}

function Trial({ trial: { key, error } }: { trial: ClusterTrial }) {
  const label = SERVICES.find((service) => service.key === key)?.label ?? 'Kafka'
  return (
    <Notice tone={error === null ? 'good' : 'critical'}>
      {error === null ? `${label} responds.` : `${label}: ${error}`}
    </Notice>
  )
}

/** The server does not return the stored settings, so they are kept or replaced as a whole. */
function SecurityFields({ stored }: { stored: string | null | undefined }) {
  const [isKept, setKept] = useState(Boolean(stored))
  const [usesTls, setUsesTls] = useState(false)
  const [mechanism, setMechanism] = useState('None')
  return (
    <>
      {stored && (
        <Checkbox
          label={`Keep the login and certificates (${stored})`}
          name="keep"
          checked={isKept}
          onChange={(event) => setKept(event.target.checked)}
        />
      )}
      {!isKept && (
        <>
          <div className="fields">
            <Select
              label="Login"
              name="mechanism"
              options={MECHANISMS}
              value={mechanism}
              onChange={(event) => setMechanism(event.target.value)}
            />
            {mechanism !== 'None' && (
              <>
                <Field
                  label="User"
                  name="user"
                  required
                  hint="The console's own. People log in as themselves."
                />
                <Field label="Password" name="password" required {...SECRET} />
              </>
            )}
          </div>
          <Checkbox
            label="Use TLS"
            name="tls"
            checked={usesTls}
            onChange={(event) => setUsesTls(event.target.checked)}
          />
          {usesTls && <CertificateFields />}
        </>
      )}
    </>
  )
}

function CertificateFields() {
  return (
    <div className="fields wide">
      <Field
        label="Truststore"
        name="truststore"
        type="file"
        hint="PEM, PKCS #12 or JKS. Without it, the public authorities."
      />
      <Field label="Truststore password" name="truststore.password" {...SECRET} />
      <Field
        label="Keystore"
        name="keystore"
        type="file"
        multiple
        hint="If the brokers ask for a certificate. PEM can be two files."
      />
      <Field label="Keystore password" name="keystore.password" {...SECRET} />
      <Field label="Key password" name="key.password" {...SECRET} />
    </div>
  )
}

async function buildDraft(
  form: Entries,
  cluster: ConfiguredCluster | undefined,
): Promise<ClusterDraft> {
  return {
    name: cluster?.name ?? form.text('name'),
    isNew: cluster === undefined,
    bootstrapServers: form.text('servers').trim(),
    ...(!form.has('keep') && { security: await readSecurity(form) }),
    services: Object.fromEntries(SERVICES.map(({ key }) => [key, form.optional(key)])),
  }
}

async function readSecurity(form: Entries): Promise<ClusterSecurity> {
  const [mechanism, keyPassword] = [form.choice('mechanism', MECHANISMS), form.text('key.password')]
  const [truststore, keystore] = [
    await readUpload(form, 'truststore'),
    await readUpload(form, 'keystore'),
  ]
  return {
    usesTls: form.has('tls'),
    ...(mechanism !== 'None' && {
      login: { mechanism, user: form.text('user'), password: form.text('password') },
    }),
    ...(truststore && { truststore }),
    ...(keystore && { keystore }),
    ...(keyPassword && { keyPassword }),
  }
}

async function readUpload(form: Entries, name: string): Promise<Upload | undefined> {
  const joined = new Blob(
    form.files(name).flatMap((file, index) => (index === 0 ? [file] : ['\n', file])),
  )
  if (joined.size === 0) return undefined
  if (joined.size > MAX_FILE_BYTES) throw new Error(`The ${name} is larger than 1 MB.`)
  const base64 = btoa(
    Array.from(new Uint8Array(await joined.arrayBuffer()), (byte) =>
      String.fromCharCode(byte),
    ).join(''),
  )
  const password = form.text(`${name}.password`)
  return { base64, ...(password && { password }) }
}
