// `@samsa/service-kit/settings`: the kinds of keys with which a service writes its table.
export * from '@samsa/settings'
