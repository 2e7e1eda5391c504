// The keys of Apache Iceberg's sink, of Tabular's before it, and of Iceberg's catalogs.
import { otherKeys } from '@samsa/connect'
import type { OtherKeys } from '@samsa/connect'
import { CATALOG_PREFIX, S3A_PREFIX, S3A_PROPERTIES } from './settings.ts'

const { read, harmless, unused, unsupported } = otherKeys
const ofCatalog = (...keys: string[]): string[] => keys.map((key) => CATALOG_PREFIX + key)
const ofTables = (...keys: string[]): string[] =>
  keys.flatMap((key) =>
    ['write', 'auto-create'].map((kind) => `iceberg.tables.${kind}-props.${key}`),
  )

/** The first pattern that matches a key counts. */
export const otherIcebergKeys: OtherKeys = {
  ...read('For one table, in place of the default.', [
    'iceberg.table.*.id-columns',
    'iceberg.table.*.partition-by',
  ]),
  ...read('The table gets the records whose route field matches this as a whole.', [
    'iceberg.table.*.route-regex',
  ]),
  ...read(
    'Properties of the catalog, as in Iceberg.',
    ofCatalog('scope', 'oauth2-server-uri', 'prefix', 'header.*', 'namespace-separator'),
  ),
  ...read('Properties of S3, as in Iceberg.', [
    ...ofCatalog('s3.region', 's3.path-style-access'),
    ...Object.keys(S3A_PROPERTIES).map((key) => S3A_PREFIX + key),
  ]),
  ...unsupported('Only the branch main is written.', [
    'iceberg.tables.default-commit-branch=main',
    'iceberg.table.*.commit-branch=main',
  ]),
  ...unsupported('Only Parquet files in tables of format version 2 are written.', [
    ...ofTables('write.format.default=parquet', 'write.delete.format.default=parquet'),
    ...ofTables('format-version=2'),
  ]),
  ...unsupported(
    "The catalog is a folder or has the REST API. For others, add Iceberg's own sink with samsa connect install.",
    ofCatalog(
      'catalog-impl=org.apache.iceberg.rest.RESTCatalog|org.apache.iceberg.hadoop.HadoopCatalog',
      'ref',
    ),
  ),
  ...unsupported(
    'Files are on the local disk, in S3 or in HDFS.',
    ofCatalog('io-impl=*.S3FileIO|*.HadoopFileIO|*.ResolvingFileIO', 'gcs.*', 'adls.*'),
  ),
  ...unsupported(
    'A REST catalog gets a token, a credential for OAuth 2, or headers.',
    ofCatalog('rest.sigv4-enabled=false', 'rest.auth.type=none|oauth2', 'audience', 'resource'),
  ),
  ...unsupported(
    "Requests to S3 use the given keys or the SDK's default credentials, and the bucket's own encryption and permissions.",
    [
      ...ofCatalog('s3.sse.type=none', 's3.acl', 's3.remote-signing-enabled=false'),
      ...ofCatalog('s3.access-points.*', 'client.assume-role.*', 'client.factory', 'encryption.*'),
      ...ofCatalog('client.credentials-provider=*.Default*|*.Environment*|*.InstanceProfile*'),
      `${S3A_PREFIX}aws.credentials.provider=*.Simple*|*.Temporary*|*.Default*|*.Environment*`,
      ...['*encryption*', 'assumed.role.*', 'acl.*', 'bucket.*'].map((key) => S3A_PREFIX + key),
    ],
  ),
  ...unsupported(
    "Hadoop's files and Kerberos are not used. For HDFS, set iceberg.catalog.webhdfs.url.",
    [
      'iceberg.hadoop-conf-dir',
      'iceberg.hadoop.hadoop.security.authentication=simple',
      'iceberg.hdfs.authentication.kerberos=false',
    ],
  ),
  ...read('The properties of a new table.', ['iceberg.tables.auto-create-props.*']),
  ...harmless('Each task commits by itself, without a coordinator or a control topic.', [
    'iceberg.control.topic',
    'iceberg.control.group-id*',
    'iceberg.control.commit.timeout-ms',
    'iceberg.control.commit.threads',
    'iceberg.control.commit.max-consecutive-failures',
    'iceberg.connect.group-id',
    'iceberg.coordinator*',
    'iceberg.kafka.*',
  ]),
  ...harmless('It only names something in Java.', ['iceberg.catalog', 'iceberg.hadoop.fs.*.impl']),
  ...unused('files have zstd, and their size follows from iceberg.buffer.max.bytes.', [
    'iceberg.tables.write-props.*',
  ]),
}
