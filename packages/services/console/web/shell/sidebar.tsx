import { messageOf } from '@samsa/stdx'
import { use, useEffect, useState } from 'react'
import { Link, NavLink, useLocation } from 'react-router'

import { basePath, logoPath, pathTo } from '../data/address.ts'
import { useSession } from '../data/queries.ts'
import { call } from '../data/requests.ts'
import { Select } from '../components/fields.tsx'
import { Icon } from '../components/icon.tsx'
import { Badge } from '../components/status.tsx'
import { Announce } from '../components/toast.tsx'
import { GoTo } from './go-to.tsx'
import { sectionsFor } from './sections.ts'
import { ThemeChoice } from './theme.tsx'
import { TimeZoneChoice } from './time-zone.tsx'

export function Sidebar() {
  const { isReadOnly, user, has } = useSession()
  const [isMenuOpen, setMenuOpen] = useState(false)
  const { key } = useLocation()
  useEffect(() => setMenuOpen(false), [key])
  return (
    <header className="sidebar">
      <a className="skip" href="#content">
        Skip to the content
      </a>
      <div className="row spread">
        <Link className="brand" to="/">
          <img src={logoPath} alt="" /> Samsa
        </Link>
        {isReadOnly && <Badge tone="note">Read-only</Badge>}
        <button
          className="quiet menu-button"
          aria-label="Menu"
          aria-expanded={isMenuOpen}
          onClick={() => setMenuOpen(!isMenuOpen)}
        >
          <Icon name="menu" />
        </button>
      </div>
      <div className={isMenuOpen ? 'menu open' : 'menu'}>
        <ClusterChoice />
        <GoTo />
        <nav aria-label="Sections">
          {Array.from(
            Map.groupBy(sectionsFor(has), ({ heading }) => heading),
            ([heading, sections]) => (
              <div key={heading}>
                {heading && <p>{heading}</p>}
                {sections.map(({ title, path, icon }) => (
                  <NavLink key={path} to={path}>
                    <Icon name={icon} /> {title}
                  </NavLink>
                ))}
              </div>
            ),
          )}
        </nav>
        {user !== null && <Account user={user} />}
        <div className="preferences">
          <ThemeChoice />
          <TimeZoneChoice />
        </div>
      </div>
    </header>
  )
}

export function ClusterChoice() {
  const { cluster, clusters } = useSession()
  if (clusters.length < 2) return null
  return (
    <Select
      label="Cluster"
      options={clusters}
      value={cluster}
      onChange={(event) => location.assign(basePath + pathTo('clusters', event.target.value))}
    />
  )
}

function Account({ user }: { user: string }) {
  const announce = use(Announce)
  // The reload drops everything that this user has seen.
  const logOut = () =>
    call('logOut', {}).then(
      () => location.reload(),
      (error: unknown) => announce({ tone: 'critical', text: messageOf(error) }),
    )
  return (
    <div className="row spread">
      <strong>{user}</strong>
      <button onClick={() => void logOut()}>Log out</button>
    </div>
  )
}
