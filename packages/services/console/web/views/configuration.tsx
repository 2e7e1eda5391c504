import { useParameter } from '../data/address.ts'
import type { Config, ConfigTarget } from '../data/api.ts'
import { SELDOM, useApi } from '../data/queries.ts'
import { call } from '../data/requests.ts'
import { isSetOn } from '../../src/api/config-source.ts'
import { Action } from '../components/action.tsx'
import type { Preview } from '../components/action.tsx'
import { Checkbox, Field, TextArea } from '../components/fields.tsx'
import { Details } from '../components/page.tsx'
import { Badge, Loaded, Notice } from '../components/status.tsx'
import { Table } from '../components/table.tsx'
import { bytes, duration, words } from '../text/figures.ts'

/** A change of these keys can delete records. */
const RETENTION_KEY = /retention\.|cleanup\.policy/

/** The settings of a topic, broker or group. */
export function Configuration({
  target,
  obstacle,
}: {
  target: ConfigTarget
  obstacle?: string | undefined
}) {
  const [only, setOnly] = useParameter('only')
  const actions = (
    <>
      <Checkbox
        label="Only changed"
        checked={only !== ''}
        onChange={(event) => setOnly(event.target.checked ? 'changed' : '')}
      />
      <Action
        label="Set keys"
        submit="Save"
        obstacle={obstacle}
        done="Saved the configuration."
        preview={async (form) => buildPreview(target, form.pairs('changes'))}
      >
        <TextArea label="Settings" name="changes" hint="One name=value on each line." required />
      </Action>
    </>
  )
  return (
    <Loaded query={useApi('configs', target, SELDOM)}>
      {(configs) => (
        <Table
          isMain
          title="Settings"
          rows={configs.filter(({ isDefault }) => only === '' || !isDefault)}
          rowKey={(row) => row.name}
          actions={actions}
          empty="All settings have their defaults."
          columns={(column) => [
            {
              ...column.text('Name', (row) => row.name),
              cell: (row) => <span className="name">{row.name}</span>,
            },
            column.prose('Value', (row) =>
              row.isSensitive ? '(secret)' : explained(row.name, row.value),
            ),
            {
              title: 'Source',
              value: sourceOf,
              cell: (row) => (
                <Badge tone={row.isDefault ? undefined : 'note'}>{sourceOf(row)}</Badge>
              ),
            },
            column.actions((row) =>
              row.isReadOnly ? (
                <small>Needs a restart</small>
              ) : (
                <EditConfig target={target} config={row} obstacle={obstacle} />
              ),
            ),
          ]}
        />
      )}
    </Loaded>
  )
}

function EditConfig({
  target,
  config,
  obstacle,
}: {
  target: ConfigTarget
  config: Config
  obstacle: string | undefined
}) {
  const { name, value, documentation, synonyms, isSensitive } = config
  return (
    <Action
      label="Edit"
      title={`Edit ${name}`}
      submit="Save"
      obstacle={obstacle}
      done={`Saved ${name}.`}
      preview={async (form) =>
        buildPreview(target, { [name]: form.has('restore') ? null : form.text('value') })
      }
    >
      <Field
        label="Value"
        name="value"
        type={isSensitive ? 'password' : 'text'}
        defaultValue={value ?? ''}
        hint={documentation?.replace(/<\/?[a-z][^>]*>/g, '')}
      />
      {isSetOn(target, config) && <Checkbox label="Restore the default" name="restore" />}
      <Details
        details={Object.fromEntries(
          synonyms.map((synonym) => [
            `${sourceOf(synonym)}: ${synonym.name}`,
            explained(synonym.name, synonym.value),
          ]),
        )}
      />
    </Action>
  )
}

function buildPreview(target: ConfigTarget, changes: Record<string, string | null>): Preview {
  const losesRecords = Object.keys(changes).some((name) => RETENTION_KEY.test(name))
  const content = (
    <Notice tone={losesRecords ? 'warning' : 'note'}>
      {Object.entries(changes).map(([name, value]) => (
        <p key={name}>
          {name} becomes <strong>{value === null ? 'the default' : explained(name, value)}</strong>.
        </p>
      ))}
      {losesRecords &&
        'The brokers delete the records that the new setting does not keep. This cannot be undone.'}
    </Notice>
  )
  return { content, run: () => call('alterConfigs', { ...target, changes }) }
}

const sourceOf = ({ source }: { source: string }): string => words(source.replace(/_CONFIG$/, ''))

/** `604800000 (7 d)` */
function explained(name: string, value: string | null): string | null {
  if (value === '') return '(empty)'
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? bytes : undefined
  return format && Number.isSafeInteger(Number(value)) && Number(value) >= 1000
    ? `${value} (${format(Number(value))})`
    : value
}
