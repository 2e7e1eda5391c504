// The fields of the form and the parameters of the address have the names of the API's `Search`.
import { useEffect, useRef, useState } from 'react'

import type { Sent } from '../../data/requests.ts'
import { Checkbox, Field, Select } from '../../components/fields.tsx'
import type { Entries } from '../../text/entries.ts'
import { exactTime, parseTime, zoned } from '../../text/figures.ts'
import { READ_FORMATS } from './formats.ts'

const ORDERS = { live: 'Live', newest: 'Newest first', oldest: 'Oldest first' }
const DEFAULTS: Readonly<Record<string, string>> = {
  order: 'live',
  keyFormat: 'auto',
  valueFormat: 'auto',
}
const MAIN_FIELDS = ['order', 'text', 'filter', 'message', 'column']

/** @throws if a number in the address is malformed. */
export function parseSearch(topic: string, address: Entries): Sent<'search'> {
  const order = address.choice('order', ['live', 'newest', 'oldest'])
  const hasEnd = address.has('toOffset') || address.has('toTimeMs')
  return {
    topic,
    order: order === 'live' && hasEnd ? 'newest' : order,
    partitions: address.numbers('partitions'),
    fromOffset: address.number('fromOffset'),
    toOffset: address.number('toOffset'),
    fromTimeMs: address.number('fromTimeMs'),
    toTimeMs: address.number('toTimeMs'),
    key: address.text('key') || undefined,
    onlyKeyPartition: address.has('onlyKeyPartition'),
    text: address.text('text') || undefined,
    filter: address.optional('filter'),
    uncommitted: address.has('uncommitted'),
    limit: address.number('limit'),
    keyFormat: address.choice('keyFormat', READ_FORMATS),
    valueFormat: address.choice('valueFormat', READ_FORMATS),
  }
}

/** The address has times in milliseconds, so that it means the same in every time zone. */
function buildAddress(form: HTMLFormElement, before: URLSearchParams): URLSearchParams {
  const address = new URLSearchParams(before.getAll('column').map((path) => ['column', path]))
  for (const [name, value] of new FormData(form)) {
    if (typeof value === 'string' && value !== (DEFAULTS[name] ?? ''))
      address.set(name, name.endsWith('TimeMs') ? String(parseTime(value)) : value)
  }
  return address
}

function fill(form: HTMLFormElement, address: URLSearchParams): void {
  for (const field of form.querySelectorAll<HTMLInputElement>('[name]')) {
    const value = address.get(field.name)
    if (field.type === 'checkbox') field.checked = value !== null
    else if (value === null) field.value = DEFAULTS[field.name] ?? ''
    else field.value = field.name.endsWith('TimeMs') ? exactTime(Number(value)) : value
  }
}

export function SearchForm({
  address,
  onSearch,
}: {
  address: URLSearchParams
  onSearch: (address: URLSearchParams) => void
}) {
  const form = useRef<HTMLFormElement>(null)
  const optionCount = [...address.keys()].filter((name) => !MAIN_FIELDS.includes(name)).length
  const [startsOpen] = useState(optionCount > 0)
  useEffect(() => {
    if (form.current) fill(form.current, address)
  }, [address])
  return (
    <form
      ref={form}
      role="search"
      className="search stack"
      onSubmit={(event) => {
        event.preventDefault()
        onSearch(buildAddress(event.currentTarget, address))
      }}
    >
      <div className="row">
        <Select
          label="Order"
          name="order"
          options={ORDERS}
          onChange={() => form.current?.requestSubmit()}
        />
        <Field label="Text" name="text" placeholder="Key, value, header" />
        <Field
          label="Filter"
          name="filter"
          placeholder={'value.total > 100 && key.startsWith("eu-")'}
        />
        <button>Search</button>
      </div>
      <details open={startsOpen}>
        <summary>Key, time, offset and formats{optionCount > 0 && ` (${optionCount} set)`}</summary>
        <div className="fields">
          <Field label={zoned('From time')} name="fromTimeMs" type="datetime-local" step="any" />
          <Field
            label={zoned('To time')}
            name="toTimeMs"
            type="datetime-local"
            step="any"
            hint="Only Oldest first also finds records that arrived late."
          />
          <Field label="From offset" name="fromOffset" type="number" min={0} />
          <Field label="To offset" name="toOffset" type="number" min={0} />
          <Field label="Exact key" name="key" />
          <Field label="Partitions" name="partitions" placeholder="All, or 0, 2" />
          <Select label="Read keys as" name="keyFormat" options={READ_FORMATS} />
          <Select label="Read values as" name="valueFormat" options={READ_FORMATS} />
          <Field
            label="Messages to load"
            name="limit"
            type="number"
            min={1}
            max={100_000}
            placeholder="100"
          />
          <div>
            <Checkbox label="Only the key's partition" name="onlyKeyPartition" />
            <Checkbox label="Include uncommitted records" name="uncommitted" />
          </div>
          <small>
            A filter is an expression in CEL over key, value, headers, partition, offset and
            timestamp.
          </small>
        </div>
      </details>
    </form>
  )
}
