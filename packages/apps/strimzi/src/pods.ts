// What Strimzi's Kafka, KafkaNodePool and KafkaConnect say about their pods.
import { isMap, unlessEmpty } from './field.ts'
import type { Field, Fields } from './field.ts'
import { readStrings } from './metadata.ts'

const SAMSA_GROUP_ID = 1000
/** Variables for Strimzi's scripts and the JVM, and those that Samsa would read as settings. */
const RESERVED_VARIABLE = {
  kafkaContainer: /^(KAFKA|SAMSA|STRIMZI|JAVA)_/,
  connectContainer: /^(SAMSA|STRIMZI|JAVA)_|^KAFKA_\w*OPTS$/,
}
/** The parts of a template that are for objects other than pods. */
const OTHER_OBJECTS = `statefulset deployment podSet podDisruptionBudget initContainer serviceAccount
  clusterRoleBinding clusterCaCert jmxSecret bootstrapService brokersService apiService
  headlessService externalBootstrapService externalBootstrapRoute externalBootstrapIngress
  perPodService perPodRoute perPodIngress buildPod buildContainer buildConfig buildServiceAccount`
const OTHER_POD_FIELDS = `schedulerName hostAliases enableServiceLinks tmpDirSizeLimit dnsPolicy
  dnsConfig templatedVolumes`

/** A pool inherits each of the two from the Kafka by itself. */
export interface Template {
  readonly pod: (Fields & { readonly secrets: string[] | undefined }) | undefined
  readonly container: { readonly env: Fields[] | undefined } | undefined
}

export function convertTemplate(
  template: Field,
  containerKey: keyof typeof RESERVED_VARIABLE,
): Template {
  template.dropKeys('warning', OTHER_OBJECTS.split(/\s+/), 'only pods have a template here')
  template.get('persistentVolumeClaim').drop('error', 'claims cannot get labels or annotations')
  const [pod, container] = [template.get('pod'), template.get(containerKey)]
  container.get('volumeMounts').drop('warning', 'a Secret is mounted as /etc/samsa/secrets/NAME')
  container
    .get('securityContext')
    .drop('error', 'containers always have that of the Pod Security Standard "restricted"')
  const env = convertVariables(container.get('env'), containerKey)
  return {
    pod: pod.isPresent ? convertPod(pod) : undefined,
    container: container.isPresent ? { env: unlessEmpty(env) } : undefined,
  }
}

export function convertVariables(list: Field, key: keyof typeof RESERVED_VARIABLE): Fields[] {
  return list.items().flatMap((variable) => {
    const name = variable.get('name').required().string() ?? ''
    if (RESERVED_VARIABLE[key].test(name))
      return variable.drop('warning', `${name} has another meaning here, or none`) ?? []
    const valueFrom = variable.get('valueFrom').take()
    return { name, value: variable.get('value').string(), valueFrom }
  })
}

/** Returns the names of the Secrets among the volumes. */
export function convertVolumes(list: Field): string[] {
  return list.items().flatMap((volume) => {
    const name = volume.get('secret').get('secretName').string()
    if (name === undefined) return volume.drop('error', 'only Secrets can be mounted') ?? []
    volume.drop('warning', `the whole Secret is mounted as /etc/samsa/secrets/${name} instead`)
    return name
  })
}

export function convertResources(resources: Field): Fields | undefined {
  resources.get('claims').drop('warning', 'resource claims are not supported')
  // The schema allows only strings and whole numbers.
  const quantities = (map: Field): Fields | undefined =>
    unlessEmpty(
      Object.fromEntries(
        map.entries().map((entry) => {
          const isNumber = typeof entry.value === 'number'
          return [entry.name, isNumber ? String(entry.take()) : entry.string()]
        }),
      ),
    )
  return unlessEmpty({
    requests: quantities(resources.get('requests')),
    limits: quantities(resources.get('limits')),
  })
}

/** The fields that `spec.kafka` and the spec of a KafkaConnect share. */
export function dropProcessFields(spec: Field): void {
  spec.get('version').drop('note', 'Samsa behaves as Apache Kafka 4.4')
  spec.get('image').drop('warning', "the pods run Samsa's image, without what you have added")
  dropJvmOptions(spec)
  spec.dropKeys('warning', ['livenessProbe', 'readinessProbe'], 'the operator sets the probes')
  spec.get('logging').drop('warning', 'Samsa does not read the configuration of Log4j')
  spec.dropKeys(
    'warning',
    ['metricsConfig', 'jmxOptions'],
    "there is no JMX. Nodes serve metrics on port 9404; see the chart's podMonitor",
  )
  spec.dropKeys('note', ['brokerRackInitImage', 'clientRackInitImage'], 'is not needed')
}

export function dropJvmOptions(spec: Field): void {
  spec.get('jvmOptions').drop('warning', 'there is no JVM. The heap follows the memory limit')
}

function convertPod(pod: Field): Template['pod'] {
  pod.dropKeys('warning', OTHER_POD_FIELDS.split(/\s+/), 'cannot be set for the pods')
  pod.get('hostUsers').drop('error', 'the pods cannot get a user namespace')
  return {
    labels: readStrings(pod.get('metadata').get('labels')),
    annotations: readStrings(pod.get('metadata').get('annotations')),
    secrets: unlessEmpty([...new Set(convertVolumes(pod.get('volumes')))]),
    affinity: convertPlacement(pod.get('affinity')),
    tolerations: pod.get('tolerations').take(),
    topologySpreadConstraints: convertPlacement(pod.get('topologySpreadConstraints')),
    imagePullSecrets: pod.get('imagePullSecrets').take(),
    securityContext: convertSecurityContext(pod.get('securityContext')),
    priorityClassName: pod.get('priorityClassName').string(),
    terminationGracePeriodSeconds: pod.get('terminationGracePeriodSeconds').integer(0),
  }
}

/** A rule that selects no pod keeps nothing apart, and Kubernetes does not report that. */
function convertPlacement(rules: Field): unknown {
  if (/strimzi\.io\/|app\.kubernetes\.io\//.test(JSON.stringify(rules.value ?? '')))
    rules.remark(
      'error',
      "is copied, but selects pods by Strimzi's labels. Those here are samsa.io/cluster, " +
        'samsa.io/pool, samsa.io/broker-role and samsa.io/controller-role',
    )
  return rules.take()
}

function convertSecurityContext(context: Field): unknown {
  const given = context.take()
  if (!isMap(given)) return given
  if (given['runAsUser'] === 0 || given['runAsNonRoot'] === false)
    context.remark('warning', 'is copied, but the containers do not start as root')
  if ('fsGroup' in given) return given
  context.remark('note', `gets the fsGroup ${SAMSA_GROUP_ID}, to read the volume and the Secrets`)
  return { ...given, fsGroup: SAMSA_GROUP_ID }
}
