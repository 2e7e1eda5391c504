import { Fragment, useEffect, useRef } from 'react'
import type { ReactNode } from 'react'
import { Link, NavLink, Route, Routes, useLocation } from 'react-router'

import { pathTo } from '../data/address.ts'
import type { Section } from '../data/address.ts'
import { words } from '../text/figures.ts'

interface PageProps {
  title: string
  /** The list that this page belongs to. */
  parent?: Section
  summary?: ReactNode
  actions?: ReactNode
  children: ReactNode
}

export function Page({ title, parent, summary, actions, children }: PageProps) {
  const heading = useRef<HTMLHeadingElement>(null)
  const isFirstPage = useRef(useLocation().key === 'default')
  useEffect(() => {
    document.title = `${title} · Samsa`
    // A link loads no document, so the focus has to announce the new page.
    if (!isFirstPage.current) heading.current?.focus()
    scrollTo(0, 0)
  }, [title])
  return (
    <>
      <div className="page-head">
        <div>
          {parent && (
            <Link className="parent" to={`/${parent}`}>
              {words(parent.replace(/.*\//, ''))}
            </Link>
          )}
          <h1 ref={heading} tabIndex={-1}>
            {title}
          </h1>
          {summary && <div className="row muted">{summary}</div>}
        </div>
        <div className="row">{actions}</div>
      </div>
      {children}
    </>
  )
}

/**
 * Views below `base`, by their titles. The first has the address `base`; the others add their
 * title.
 */
export function Tabs({ base, tabs }: { base: string; tabs: Record<string, ReactNode> }) {
  const shown = Object.entries(tabs)
    .filter(([, view]) => view !== false)
    .map(([title, view], index) => ({
      title,
      view,
      path: index === 0 ? '' : `/${title.toLowerCase().replaceAll(' ', '-')}`,
    }))
  return (
    <>
      <nav className="tabs" aria-label="Tabs">
        {shown.map(({ title, path }) => (
          <NavLink key={path} to={base + path} end>
            {title}
          </NavLink>
        ))}
      </nav>
      <Routes>
        {shown.map(({ view, path }) => (
          <Route key={path} path={path} element={<Fragment key={path}>{view}</Fragment>} />
        ))}
        <Route path="*" element={<p className="empty">There is no such tab.</p>} />
      </Routes>
    </>
  )
}

export function Card({
  title,
  actions,
  children,
}: {
  title: string
  actions?: ReactNode
  children: ReactNode
}) {
  return (
    <section className="card">
      <div className="card-head">
        <h2>{title}</h2>
        <div className="row">{actions}</div>
      </div>
      <div className="card-body stack">{children}</div>
    </section>
  )
}

/**
 * Values by their labels; those that are undefined are left out. `isLarge` is for the main figures
 * of a page.
 */
export function Details({
  details,
  isLarge,
}: {
  details: Record<string, ReactNode>
  isLarge?: boolean
}) {
  const known = Object.entries(details).filter(([, value]) => value !== undefined)
  return (
    <dl className={isLarge ? 'figures' : 'facts'}>
      {known.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

export function NameLink({ section, name }: { section: Section; name: string | number }) {
  return (
    <Link className="name" to={pathTo(section, name)}>
      {name}
    </Link>
  )
}
