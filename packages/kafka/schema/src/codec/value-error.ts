export * from '@samsa/values/errors'
