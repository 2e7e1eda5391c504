const CIRCLE = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18'
const PATHS = {
  overview: 'M3 12h4l3-7 4 14 3-7h4',
  topics: 'M4 6h16M4 12h11M4 18h14',
  groups: 'M9 5a3 3 0 1 0 0 6 3 3 0 0 0 0-6M3 20c0-7 12-7 12 0M16 5c3 1 3 5 0 6m2 4c2 1 3 2 3 5',
  schemas: 'M9 4C4 4 9 12 4 12c5 0 0 8 5 8m6-16c5 0 0 8 5 8-5 0 0 8-5 8',
  connectors: 'M9 3v5m6-5v5M6 8h12v3a6 6 0 0 1-12 0zm6 9v4',
  streams: 'M3 10h4v4H3zm14-6h4v4h-4zm0 12h4v4h-4zM7 12h5m5-6h-5v12h5',
  transactions: 'M4 8h15m-4-4 4 4-4 4m5 4H5m4-4-4 4 4 4',
  delays: 'M6 3h12M6 21h12M7 3c0 9 10 9 10 18M17 3c0 9-10 9-10 18',
  table: 'M3 5h18v14H3zm0 5h18M9 5v14',
  letters: 'M3 6h18v13H3zm0 1 9 7 9-7',
  alerts: 'M4 17h16l-2-3v-4a6 6 0 0 0-12 0v4zm6 4h4',
  timeline: 'M6 3v18M4 7h4m-4 5h4m-4 5h4m4-10h8m-8 5h5m-5 5h7',
  brokers: 'M4 4h16v6H4zm0 10h16v6H4zm4-7h1M8 17h1',
  security: 'm12 3 8 3c0 8-3 12-8 15-5-3-8-7-8-15z',
  audit: 'M5 3h14v18H5zm4 5h6m-6 4h6m-6 4h3',
  settings: 'M4 7h16M4 17h16M9 4v6m6 4v6',
  search: 'M10 4a6 6 0 1 0 0 12 6 6 0 0 0 0-12m5 11 5 5',
  menu: 'M4 6h16M4 12h16M4 18h16',
  close: 'm6 6 12 12M18 6 6 18',
  good: `${CIRCLE}m-4 9 3 3 5-6`,
  note: `${CIRCLE}m0 5v.1m0 4v4`,
  warning: 'm12 4 9 16H3zm0 6v4m0 3v.1',
  critical: `${CIRCLE}m0 5v5m0 3v.1`,
}

export type IconName = keyof typeof PATHS

export function Icon({ name }: { name: IconName }) {
  return (
    <svg className="icon" viewBox="0 0 24 24" aria-hidden>
      <path d={PATHS[name]} />
    </svg>
  )
}
