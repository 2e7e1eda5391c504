import { Select } from '../components/fields.tsx'
import { timeZone } from '../text/figures.ts'

const STORAGE_KEY = 'samsa-time-zone'

export function restoreTimeZone(): void {
  timeZone.isUtc = localStorage.getItem(STORAGE_KEY) === 'utc'
}

export function TimeZoneChoice() {
  // The address has the state of the view, so a reload loses nothing.
  const choose = (zone: string): void => {
    localStorage.setItem(STORAGE_KEY, zone)
    location.reload()
  }
  return (
    <Select
      label="Times"
      options={{ local: 'Local', utc: 'UTC' }}
      defaultValue={timeZone.isUtc ? 'utc' : 'local'}
      onChange={(event) => choose(event.target.value)}
    />
  )
}
