export interface SessionApi {
  /** Needs no login. */
  session(): SessionInfo
  /**
   * Sets a cookie. For OpenID Connect, open `/api/oidc/start?cluster=CLUSTER&next=PATH`; a failure
   * returns to `/?loginError=TEXT`.
   */
  logIn(input: { user: string; password: string }): void
  logOut(): void
}

export interface SessionInfo {
  cluster: string
  /** Empty before the first set-up. */
  clusters: string[]
  connectClusters: string[]
  /** Empty if the console has no authentication. */
  loginMethods: ('password' | 'oidc')[]
  user: string | null
  isReadOnly: boolean
  has: {
    registry: boolean
    connect: boolean
    monitor: boolean
    metrics: boolean
    ksqldb: boolean
    backup: boolean
    setup: boolean
  }
}
