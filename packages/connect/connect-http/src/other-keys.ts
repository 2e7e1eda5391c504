// The keys of Aiven's HTTP sink, to 0.9, that are no settings here.
import { otherKeys, tlsKeys } from '@samsa/connect'

const { harmless, unsupported } = otherKeys

/** With those of TLS. */
export const otherSinkKeys = {
  ...tlsKeys('http.'),
  ...harmless(
    'Records are sent one request after another, and retried as `retry.backoff.ms` says.',
    ['max.outstanding.records', 'kafka.retry.backoff.ms'],
  ),
  ...unsupported(
    'Tokens are requested as RFC 6749, 4.4 says. Otherwise use `http.authorization.type=static`.',
    [
      'oauth2.client.authorization.mode=HEADER',
      'oauth2.response.token.property=access_token',
      'oauth2.grant.type=client_credentials',
      'oauth2.request.grant.type.property=grant_type',
      'oauth2.request.client.id.property=client_id',
      'oauth2.request.client.secret.property=client_secret',
    ],
  ),
  ...unsupported('Trust the certificate with `http.ssl.truststore.location`.', [
    'http.ssl.trust.all.certs=false',
  ]),
  ...unsupported('Decimals are numbers. Use the transform `Cast` for strings.', [
    'decimal.format=NUMERIC',
  ]),
}
