import { createPrivateKey, KeyObject, webcrypto } from 'node:crypto'
import { isIP } from 'node:net'

/** A certificate and its unencrypted private key (PKCS #8), both as PEM text. */
export interface Credentials {
  readonly certificate: string
  readonly key: string
}

export interface CertificateRequest {
  /** A distinguished name as in ACLs, the most specific part first: `CN=alice,O=Example`. */
  readonly subject: string
  /** The host names and addresses of a server. */
  readonly hosts?: readonly string[]
  /**
   * Milliseconds since the Unix epoch. The certificate is valid from an hour before, for machines
   * whose clock is late.
   */
  readonly nowMs: number
  readonly days: number
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const HOUR_MS = 3_600_000

/** Creates a certificate authority (RFC 5280). It is self-signed, unless it has a parent. */
export function createCa(request: CertificateRequest, parent?: Credentials): Promise<Credentials> {
  return create(request, true, parent)
}

/**
 * Issues a certificate for servers and clients, since a node is both. The CA must be one of
 * `createCa`.
 */
export function issueCertificate(
  ca: Credentials,
  request: CertificateRequest,
): Promise<Credentials> {
  return create(request, false, ca)
}

/**
 * Returns a second certificate for the name and key of `ca`, which `signer` has issued (RFC 4210,
 * 4.4). Peers that trust only `signer` accept a certificate of `ca` if this one follows it.
 */
export async function crossSign(ca: Credentials, signer: Credentials): Promise<string> {
  const x509 = await loadX509()
  const own = new x509.X509Certificate(ca.certificate)
  const parent = new x509.X509Certificate(signer.certificate)
  const certificate = await x509.X509CertificateGenerator.create({
    subject: own.subjectName,
    issuer: parent.subjectName,
    notBefore: own.notBefore,
    notAfter: own.notAfter,
    publicKey: own.publicKey,
    signingKey: signingKeyOf(signer),
    signingAlgorithm: ALGORITHM,
    extensions: [
      ...own.extensions.filter((other) => !(other instanceof x509.AuthorityKeyIdentifierExtension)),
      await x509.AuthorityKeyIdentifierExtension.create(parent.publicKey),
    ],
  })
  return `${certificate.toString('pem')}\n`
}

async function loadX509() {
  await import('reflect-metadata')
  return await import('@peculiar/x509')
}

function signingKeyOf({ key }: Credentials): webcrypto.CryptoKey {
  return createPrivateKey(key).toCryptoKey(ALGORITHM, false, ['sign'])
}

async function create(
  request: CertificateRequest,
  isCa: boolean,
  issuer: Credentials | undefined,
): Promise<Credentials> {
  const x509 = await loadX509()
  const { KeyUsageFlags, ExtendedKeyUsage } = x509
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey(ALGORITHM, true, [
    'sign',
    'verify',
  ])
  const subject = new x509.Name(request.subject).toJSON().toReversed()
  const parent = issuer && new x509.X509Certificate(issuer.certificate)
  const names = (request.hosts ?? []).map(
    (value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }) as const,
  )
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: parent?.subjectName ?? subject,
    notBefore: new Date(request.nowMs - HOUR_MS),
    notAfter: new Date(request.nowMs + request.days * 24 * HOUR_MS),
    publicKey,
    signingKey: issuer === undefined ? privateKey : signingKeyOf(issuer),
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(isCa, undefined, true),
      new x509.KeyUsagesExtension(
        isCa ? KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign : KeyUsageFlags.digitalSignature,
        true,
      ),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(parent?.publicKey ?? publicKey),
      ...(isCa
        ? []
        : [
            new x509.ExtendedKeyUsageExtension([
              ExtendedKeyUsage.serverAuth,
              ExtendedKeyUsage.clientAuth,
            ]),
          ]),
      ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
    ],
  })
  return {
    certificate: `${certificate.toString('pem')}\n`,
    key: KeyObject.from(privateKey).export({ format: 'pem', type: 'pkcs8' }),
  }
}
