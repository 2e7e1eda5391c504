// Sentry 10 uses OpenTelemetry with a global provider.
void require('./shared/sentry.cjs')(require('sentry10'), () => require('kafkajs'))
