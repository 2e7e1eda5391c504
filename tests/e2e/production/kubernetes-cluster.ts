// Kubernetes on one machine: etcd, API server, controller manager, scheduler, kubelet, containerd,
// kube-proxy and CoreDNS. It must run as root in the namespaces of harness/isolation.ts. It covers
// /run and /var with empty folders there.
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { debianProgram } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'
import type { Outcome } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { isIsolated } from '../../harness/isolation.ts'
import { condaPackage } from '../../harness/servers/server.ts'

const VERSION = '1.34.3'
const HOME = '/var/lib/cluster'
/** The folder in which scripts run. */
export const WORK = '/var/lib/work'
const NODE_IP = '10.200.0.1'
const PODS = '10.201.0.0/24'
const KUBECONFIG = `${HOME}/kubeconfig`
const SOCKET = '/run/containerd/containerd.sock'
const PAUSE = 'localhost/pause'
const VOLUMES = 16

let kubelet: ChildProcess | undefined

/** Installs the programs, and returns the folder of those from conda-forge. */
export async function installKubernetes(): Promise<string> {
  await debianProgram('containerd', 'containerd')
  await debianProgram('/usr/lib/cni/ptp', 'containernetworking-plugins')
  for (const name of ['iptables', 'catatonit', 'umoci']) await debianProgram(name, name)
  const others = [
    `kubernetes-node=${VERSION}`,
    `kubernetes-client=${VERSION}`,
    'kubernetes-helm=4.2.0',
    'etcd=3.4.16',
    'coredns=1.8.4',
  ]
  return join(await condaPackage('kubernetes-server', VERSION, ...others), 'bin')
}

/** Runs a script with bash, kubectl and helm as the cluster's administrator. */
export async function attempt(script: string, cwd = WORK): Promise<Outcome> {
  return await run('bash', ['-euo', 'pipefail', '-c', script], { timeoutMs: 900_000, cwd })
}

/** The same; returns the output, and throws if the script fails. */
export async function shell(script: string, cwd?: string): Promise<string> {
  const { code, stdout, stderr } = await attempt(script, cwd)
  if (code !== 0) throw new Error(`exit code ${code} of\n${script}\n${stdout}${stderr}`)
  return stdout.trim()
}

export async function apply(...items: readonly object[]): Promise<void> {
  await mustRun('kubectl', ['apply', '-f', '-'], {
    stdin: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    timeoutMs: 180_000,
  })
}

/** Loads the tags of an OCI layout into this repository. */
export async function loadImage(layout: string, repository: string): Promise<void> {
  await shell(
    `tar -C ${layout} -c . | ctr -n k8s.io images import --base-name ${repository} - >/dev/null`,
  )
}

/**
 * Resolves when pods can run. The processes end with the namespaces; their logs are in /var/log.
 */
export async function startKubernetes(): Promise<void> {
  if (!isIsolated) throw new Error('Kubernetes only runs in namespaces of its own')
  Object.assign(process.env, {
    PATH: `${await installKubernetes()}:${process.env['PATH']}`,
    KUBECONFIG,
    HOME,
  })
  await prepareMachine()
  await writeCredentials()
  daemon('containerd', `--config=${file('containerd.toml', CONTAINERD)}`)
  await startControlPlane()
  await loadPauseImage()
  startNode()
  await addVolumes()
  await eventually(
    'the node is ready',
    async () => void (await shell('kubectl wait --for=condition=Ready node/node --timeout=5s')),
  )
}

/** The namespaces would end the containers too, but leave their control groups. */
export async function stopContainers(): Promise<void> {
  kubelet?.kill('SIGKILL')
  await attempt(`ctr -n k8s.io task list -q | xargs -r ctr -n k8s.io task delete --force`)
}

/**
 * The kubelet would change settings of the kernel, which the namespaces share with the machine. It
 * gets copies of them.
 */
async function prepareMachine(): Promise<void> {
  await shell(
    `
    for folder in /run /var/lib /var/log; do mount -t tmpfs tmpfs $folder; done
    for folder in /proc/sys/kernel /proc/sys/vm; do mount --bind -o ro $folder $folder; done
    mkdir -p ${HOME}/cni ${WORK}
    for setting in vm/overcommit_memory kernel/panic kernel/panic_on_oops; do
      copy=$(mktemp -p ${HOME}) && cat /proc/sys/$setting > $copy && mount --bind $copy /proc/sys/$setting
    done
    ip link add uplink type veth peer name unused
    ip address add ${NODE_IP}/24 dev uplink
    ip link set unused up && ip link set uplink up
    ip route add default via 10.200.0.2
    printf 'nameserver ${NODE_IP}\\nsearch cluster.local\\noptions ndots:5\\n' > ${HOME}/resolv.conf
    mount --bind ${HOME}/resolv.conf /etc/resolv.conf`,
    '/',
  )
}

async function writeCredentials(): Promise<void> {
  const validity = { nowMs: Date.now(), days: 2 }
  const ca = await createCa({ subject: 'CN=kubernetes', ...validity })
  const server = await issueCertificate(ca, {
    subject: 'CN=api',
    hosts: [NODE_IP, '10.96.0.1'],
    ...validity,
  })
  const admin = await issueCertificate(ca, {
    subject: 'CN=admin,O=system:masters',
    ...validity,
  })
  const adminFile = file('admin.pem', admin.key + admin.certificate)
  file('server.pem', server.key + server.certificate)
  file(
    'accounts.pem',
    generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({
      type: 'pkcs1',
      format: 'pem',
    }),
  )
  file('kubeconfig', {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'test',
    clusters: [
      {
        name: 'test',
        cluster: {
          server: `https://${NODE_IP}:6443`,
          'certificate-authority': file('ca.pem', ca.certificate),
        },
      },
    ],
    users: [{ name: 'test', user: { 'client-certificate': adminFile, 'client-key': adminFile } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  })
}

async function startControlPlane(): Promise<void> {
  daemon('etcd', `--data-dir=${HOME}/etcd`)
  daemon(
    'kube-apiserver',
    `--etcd-servers=http://127.0.0.1:2379 --advertise-address=${NODE_IP} --service-cluster-ip-range=10.96.0.0/24 --authorization-mode=RBAC
     --tls-cert-file=${HOME}/server.pem --tls-private-key-file=${HOME}/server.pem --client-ca-file=${HOME}/ca.pem
     --kubelet-client-certificate=${HOME}/admin.pem --kubelet-client-key=${HOME}/admin.pem --kubelet-preferred-address-types=InternalIP
     --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=${HOME}/accounts.pem
     --service-account-signing-key-file=${HOME}/accounts.pem --enable-admission-plugins=OwnerReferencesPermissionEnforcement
     --watch-cache=false --feature-gates=SizeBasedListCostEstimate=false`,
  )
  await eventually(
    'the API server is ready',
    async () => void (await shell('kubectl get --raw /readyz')),
    400_000,
  )
  const common = `--kubeconfig=${KUBECONFIG} --leader-elect=false --secure-port=0`
  daemon(
    'kube-controller-manager',
    `${common} --root-ca-file=${HOME}/ca.pem --flex-volume-plugin-dir=${HOME}/flex --node-monitor-grace-period=10m`,
  )
  daemon('kube-scheduler', common)
}

const CONTAINERD = `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${PAUSE}:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_cgroup = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/usr/lib/cni"
  conf_dir = "${HOME}/cni"
`

/** The process that holds the namespaces of a pod. */
async function loadPauseImage(): Promise<void> {
  await shell(
    `umoci init --layout pause && umoci new --image pause:1
     umoci insert --image pause:1 "$(readlink -f "$(command -v catatonit)")" /pause
     umoci config --image pause:1 --config.entrypoint /pause --config.cmd=-P --config.user 65535`,
    HOME,
  )
  await loadImage(`${HOME}/pause`, PAUSE)
}

function startNode(): void {
  const ipam = { type: 'host-local', subnet: PODS, routes: [{ dst: '0.0.0.0/0' }] }
  file('cni/pods.conflist', { cniVersion: '0.4.0', name: 'pods', plugins: [{ type: 'ptp', ipam }] })
  const config = file('kubelet.json', {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    containerRuntimeEndpoint: `unix://${SOCKET}`,
    authentication: { x509: { clientCAFile: `${HOME}/ca.pem` } },
    clusterDNS: [NODE_IP],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    volumePluginDir: `${HOME}/flex`,
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    failSwapOn: false,
    oomScoreAdj: 0,
    syncFrequency: '10s',
    evictionHard: { 'memory.available': '1Mi' },
    imageGCHighThresholdPercent: 100,
  })
  kubelet = daemon(
    'kubelet',
    `--config=${config} --kubeconfig=${KUBECONFIG} --hostname-override=node --node-ip=${NODE_IP}`,
  )
  daemon(
    'kube-proxy',
    `--kubeconfig=${KUBECONFIG} --hostname-override=node --cluster-cidr=${PODS} --oom-score-adj=0 --conntrack-max-per-core=0
     --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0`,
  )
  daemon(
    'coredns',
    `-conf=${file('Corefile', `.:53 {\n bind ${NODE_IP}\n kubernetes cluster.local {\n  kubeconfig ${KUBECONFIG} test\n }\n}\n`)}`,
  )
}

/** A default storage class, with folders as its volumes. */
async function addVolumes(): Promise<void> {
  const nodeAffinity = {
    required: {
      nodeSelectorTerms: [
        { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] },
      ],
    },
  }
  const volumes = Array.from({ length: VOLUMES }, (_each, at) => {
    const path = `${HOME}/volumes/${at}`
    mkdirSync(path, { recursive: true })
    const spec = {
      storageClassName: 'local',
      capacity: { storage: '1Ti' },
      accessModes: ['ReadWriteOnce'],
      local: { path },
      nodeAffinity,
    }
    return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `volume-${at}` }, spec }
  })
  await apply(...volumes, {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: {
      name: 'local',
      annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
    },
    provisioner: 'kubernetes.io/no-provisioner',
    allowVolumeExpansion: true,
  })
}

function file(name: string, content: string | object): string {
  const path = join(HOME, name)
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content), {
    mode: 0o600,
  })
  return path
}

function daemon(program: string, args: string): ChildProcess {
  const log = openSync(`/var/log/${program}.log`, 'a')
  const child = spawn(program, args.split(/\s+/), { stdio: ['ignore', log, log], cwd: HOME })
  child.unref()
  return child
}
