// The worker describes the fields of a plugin when it validates a configuration, so the form needs
// no knowledge of any plugin.
import { messageOf } from '@samsa/stdx'
import { keepPreviousData } from '@tanstack/react-query'
import { useEffect, useState } from 'react'

import { pathTo } from '../../data/address.ts'
import type { Connector, ConnectorField } from '../../data/api.ts'
import { ONCE, useApi, useSession } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { CodeEditor } from '../../components/code-editor.tsx'
import { Checkbox, Field, Select, TextArea } from '../../components/fields.tsx'
import { Badge, Loaded } from '../../components/status.tsx'
import { parseConfig } from '../../text/connector-config.ts'
import type { Entries } from '../../text/entries.ts'

type Config = Record<string, string>

const CLASS = 'connector.class'
const VALIDATION_DELAY_MS = 600

export const shortClass = (name: string): string => name.slice(name.lastIndexOf('.') + 1)

/** Without `connector`, creates one. */
export function SaveConnector({ connector }: { connector?: Connector }) {
  const isNew = connector === undefined
  const { connectClusters } = useSession()
  const [chosen, choose] = useState(connectClusters[0] ?? '')
  const hasChoice = isNew && connectClusters.length > 1
  const prefix = hasChoice ? `${chosen}:` : ''
  const nameIn = (form: Entries): string =>
    connector?.name ?? prefix + (parseConfig(form.text('config'))['name'] ?? '')
  const save = (form: Entries) =>
    call('saveConnector', { name: nameIn(form), config: parseConfig(form.text('config')), isNew })
  return (
    <Action
      label={isNew ? 'Create connector' : 'Configure'}
      submit="Save"
      isPrimary
      isWide
      done="Saved the connector."
      run={save}
      next={isNew ? (form) => pathTo('connectors', nameIn(form)) : undefined}
    >
      {hasChoice && (
        <Select
          label="Connect cluster"
          options={connectClusters}
          value={chosen}
          onChange={(event) => choose(event.target.value)}
        />
      )}
      <Editor
        connect={connector?.connect ?? chosen}
        initial={connector?.config ?? {}}
        isNew={isNew}
      />
    </Action>
  )
}

function Editor({ connect, initial, isNew }: { connect: string; initial: Config; isNew: boolean }) {
  const [config, setConfig] = useState(initial)
  const [isJson, setJson] = useState(false)
  const [jsonError, setJsonError] = useState<string>()
  const plugins = useApi('connectorPlugins', { connect }, ONCE)
  const plugin = config[CLASS] ?? ''
  const set = (name: string, value: string): void => {
    const next = { ...config, [name]: value }
    if (value === '') delete next[name]
    setConfig(next)
  }
  const typeJson = (json: string): void => {
    try {
      setConfig(parseConfig(json))
      setJsonError(undefined)
    } catch (error) {
      setJsonError(messageOf(error))
    }
  }
  return (
    <>
      <Checkbox
        label="Edit as JSON"
        checked={isJson}
        disabled={jsonError !== undefined}
        onChange={() => setJson(!isJson)}
      />
      {isJson ? (
        <CodeEditor
          language="json"
          label="Configuration"
          name="config"
          rows={18}
          defaultValue={JSON.stringify(config, null, 2)}
          error={jsonError}
          onChange={(event) => typeJson(event.target.value)}
        />
      ) : (
        <>
          <input type="hidden" name="config" value={JSON.stringify(config)} />
          <div className="fields">
            <Field
              label="Name"
              value={config['name'] ?? ''}
              readOnly={!isNew}
              required
              onChange={(event) => set('name', event.target.value)}
            />
            <Loaded query={plugins}>
              {(all) => (
                <Select
                  label="Plugin"
                  options={{
                    [plugin]: plugin || 'Choose…',
                    ...Object.fromEntries(
                      all.map((option) => [
                        option.class,
                        `${shortClass(option.class)} (${option.type})`,
                      ]),
                    ),
                  }}
                  value={plugin}
                  required
                  onChange={(event) => set(CLASS, event.target.value)}
                />
              )}
            </Loaded>
          </div>
          {plugin !== '' && (
            <PluginFields key={plugin} connect={connect} config={config} onChange={set} />
          )}
        </>
      )}
    </>
  )
}

interface FieldsProps {
  config: Config
  onChange: (name: string, value: string) => void
}

/** The important fields come first. The others are folded by their groups. */
function PluginFields({ connect, config, onChange }: FieldsProps & { connect: string }) {
  const [initial] = useState(config)
  const [validated, setValidated] = useState(config)
  useEffect(() => {
    const timer = setTimeout(() => setValidated(config), VALIDATION_DELAY_MS)
    return () => clearTimeout(timer)
  }, [config])
  const query = useApi(
    'validateConnector',
    { connect, config: validated },
    { ...ONCE, placeholderData: keepPreviousData },
  )
  // The fields must stay after a failed validation, so that the user can correct them.
  const [fields, setFields] = useState<ConnectorField[]>([])
  if (query.data !== undefined && query.data !== fields) setFields(query.data)
  const shown = fields.filter(
    ({ name, isVisible }) => isVisible && name !== 'name' && name !== CLASS,
  )
  const isMain = ({ name, isRequired, importance }: ConnectorField): boolean =>
    isRequired || importance === 'HIGH' || name in initial
  const grid = (group: ConnectorField[]) => (
    <div className="fields wide">
      {group.map((field) => (
        <PluginField key={field.name} field={field} config={config} onChange={onChange} />
      ))}
    </div>
  )
  return (
    <>
      <Loaded query={query}>{() => null}</Loaded>
      {grid(shown.filter(isMain))}
      {Array.from(
        Map.groupBy(
          shown.filter((field) => !isMain(field)),
          ({ group }) => group || 'Other',
        ),
        ([title, group]) => (
          <details key={title}>
            <summary>
              {title}{' '}
              {group.some(({ errors }) => errors.length > 0) && (
                <Badge tone="critical">Has errors</Badge>
              )}
            </summary>
            {grid(group)}
          </details>
        ),
      )}
    </>
  )
}

function PluginField({ field, config, onChange }: FieldsProps & { field: ConnectorField }) {
  const { name, type, defaultValue, documentation, errors, isRequired } = field
  const value = config[name] ?? ''
  const [hasLines] = useState(value.includes('\n'))
  const shared = {
    label: isRequired ? `${name} (required)` : name,
    hint: documentation,
    error: errors.join(' '),
    value,
    placeholder: defaultValue ?? '',
    onChange: (event: { target: { value: string } }) => onChange(name, event.target.value),
  }
  if (hasLines) return <TextArea {...shared} />
  if (type === 'PASSWORD') return <Field {...shared} type="password" autoComplete="new-password" />
  return <Field {...shared} suggestions={type === 'BOOLEAN' ? ['true', 'false'] : field.choices} />
}
