import { messageOf } from '@samsa/stdx'
import { Component, Suspense } from 'react'
import type { ReactNode } from 'react'
import { useLocation } from 'react-router'

import { SELDOM, Session, useApi } from '../data/queries.ts'
import { ErrorNotice, Loaded, Loading } from '../components/status.tsx'
import { Toasts } from '../components/toast.tsx'
import { Login } from './login.tsx'
import { Sidebar } from './sidebar.tsx'
import { SetupPage, Views } from './views.tsx'

export function App() {
  const query = useApi('session', {}, SELDOM)
  // Another topic or group starts with fresh state. Another tab of the same one does not.
  const subject = useLocation().pathname.replace(
    /^(\/(?:cluster|security)\b|\/sql(?!\/queries\/)|\/[^/]+\/[^/]+).*/,
    '$1',
  )
  const session = query.data
  if (session === undefined)
    return (
      <main className="login">
        <Loaded query={query}>{() => null}</Loaded>
      </main>
    )
  if (session.loginMethods.length > 0 && session.user === null)
    return (
      <Session value={session}>
        <Login />
      </Session>
    )
  if (session.clusters.length === 0)
    return (
      <Session value={session}>
        <Toasts>
          <main className="login stack">
            <Suspense fallback={<Loading />}>
              <SetupPage />
            </Suspense>
          </main>
        </Toasts>
      </Session>
    )
  return (
    <Session value={session}>
      <Toasts>
        <div className="shell">
          <Sidebar />
          <main id="content" className="stack" tabIndex={-1}>
            <ErrorBoundary key={subject}>
              <Suspense fallback={<Loading />}>
                <Views />
              </Suspense>
            </ErrorBoundary>
          </main>
        </div>
      </Toasts>
    </Session>
  )
}

/** Keeps the navigation usable if a view throws. */
class ErrorBoundary extends Component<{ children: ReactNode }> {
  override state: { error?: string } = {}

  static getDerivedStateFromError(error: unknown) {
    return { error: messageOf(error) }
  }

  override render() {
    const { error } = this.state
    return error === undefined ? (
      this.props.children
    ) : (
      <ErrorNotice text={`This view has failed. Reload the page. ${error}`} />
    )
  }
}
