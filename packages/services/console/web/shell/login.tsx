import { messageOf } from '@samsa/stdx'
import { useState } from 'react'

import { basePath, logoPath } from '../data/address.ts'
import { useSession } from '../data/queries.ts'
import { call } from '../data/requests.ts'
import { Field } from '../components/fields.tsx'
import { ErrorNotice } from '../components/status.tsx'
import { Entries } from '../text/entries.ts'
import { ClusterChoice } from './sidebar.tsx'

/** Stands in for any view, so the login leads to the address that was asked for. */
export function Login() {
  const { loginMethods, cluster } = useSession()
  const [error, setError] = useState(new URLSearchParams(location.search).get('loginError'))
  // The reload drops the data of an earlier user whose session has expired.
  const logIn = (form: Entries) =>
    call('logIn', { user: form.text('user'), password: form.text('password') }).then(
      () => location.reload(),
      (failure: unknown) => setError(messageOf(failure)),
    )
  const oidcQuery = new URLSearchParams({ cluster, next: location.pathname + location.search })
  return (
    <main className="login">
      <form
        className="card stack"
        onSubmit={(event) => {
          event.preventDefault()
          void logIn(new Entries(new FormData(event.currentTarget)))
        }}
      >
        <h1 className="brand">
          <img src={logoPath} alt="" /> Log in to Samsa
        </h1>
        <ClusterChoice />
        <ErrorNotice text={error} />
        {loginMethods.includes('password') && (
          <>
            <Field label="User" name="user" autoComplete="username" required autoFocus />
            <Field
              label="Password"
              name="password"
              type="password"
              autoComplete="current-password"
              required
            />
            <button className="primary">Log in</button>
          </>
        )}
        {loginMethods.includes('oidc') && (
          <a className="button" href={`${basePath}/api/oidc/start?${oidcQuery.toString()}`}>
            Log in with single sign-on
          </a>
        )}
      </form>
    </main>
  )
}
