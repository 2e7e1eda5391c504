import type { IconName } from '../parts/icon.tsx'

export const SECTIONS: readonly { heading: string; title: string; path: string; icon: IconName }[] = [
  { heading: '', title: 'Overview', path: '/', icon: 'overview' },
  { heading: 'Data', title: 'Topics', path: '/topics', icon: 'topics' },
  { heading: 'Data', title: 'Schemas', path: '/schemas', icon: 'schemas' },
  { heading: 'Data', title: 'SQL', path: '/sql', icon: 'table' },
  { heading: 'Data', title: 'Dead letters', path: '/dead-letters', icon: 'letters' },
  { heading: 'Applications', title: 'Groups', path: '/groups', icon: 'groups' },
  { heading: 'Applications', title: 'Streams', path: '/streams', icon: 'streams' },
  { heading: 'Applications', title: 'Connectors', path: '/connectors', icon: 'connectors' },
  { heading: 'Operations', title: 'Alerts', path: '/alerts', icon: 'alerts' },
  { heading: 'Operations', title: 'Cluster', path: '/cluster', icon: 'brokers' },
  { heading: 'Operations', title: 'Security', path: '/security', icon: 'security' },
  { heading: 'Operations', title: 'Audit log', path: '/audit', icon: 'audit' },
]
