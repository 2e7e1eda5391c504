import type { SessionInfo } from '../data/api.ts'
import type { IconName } from '../components/icon.tsx'

interface Section {
  heading: string
  title: string
  path: string
  icon: IconName
  /** Without this part the section is not listed. */
  needs?: keyof SessionInfo['has']
}

const SECTIONS: readonly Section[] = [
  { heading: '', title: 'Overview', path: '/', icon: 'overview' },
  { heading: 'Data', title: 'Topics', path: '/topics', icon: 'topics' },
  { heading: 'Data', title: 'Schemas', path: '/schemas', icon: 'schemas' },
  { heading: 'Data', title: 'SQL', path: '/sql', icon: 'table' },
  { heading: 'Data', title: 'Dead letters', path: '/dead-letters', icon: 'letters' },
  { heading: 'Data', title: 'Delays', path: '/delays', icon: 'delays' },
  { heading: 'Applications', title: 'Groups', path: '/groups', icon: 'groups' },
  { heading: 'Applications', title: 'Transactions', path: '/transactions', icon: 'transactions' },
  { heading: 'Applications', title: 'Streams', path: '/streams', icon: 'streams' },
  { heading: 'Applications', title: 'Connectors', path: '/connectors', icon: 'connectors' },
  { heading: 'Operations', title: 'Alerts', path: '/alerts', icon: 'alerts' },
  { heading: 'Operations', title: 'Timeline', path: '/timeline', icon: 'timeline' },
  { heading: 'Operations', title: 'Cluster', path: '/cluster', icon: 'brokers' },
  { heading: 'Operations', title: 'Security', path: '/security', icon: 'security' },
  { heading: 'Operations', title: 'Audit log', path: '/audit', icon: 'audit' },
  { heading: 'Operations', title: 'Set-up', path: '/setup', icon: 'settings', needs: 'setup' },
]

export function sectionsFor(has: SessionInfo['has']): Section[] {
  return SECTIONS.filter(({ needs }) => needs === undefined || has[needs])
}
