import { matchesFilter } from '@samsa/auth'
import type { Acl } from '@samsa/auth'
import type { MetadataImage } from '@samsa/metadata'
import { apis } from '@samsa/protocol'
import type { DescribeAclsRequest, DescribeAclsResponse, Input } from '@samsa/protocol'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { apiHandler } from '../requests/api-handler.ts'
import type { ApiHandler, HandlerContext } from '../requests/api-handler.ts'
import { cluster } from '../security/authorization/needs.ts'
import { unknownAclElement } from '../controller/apis/acl-elements.ts'
import { code } from '../base/error-codes.ts'

/**
 * 1 pattern types (KIP-290) · 2 flexible · 3 user resources (KIP-373). Brokers and controllers
 * respond from their own metadata.
 */
export function describeAcls<Context extends HandlerContext>(
  imageOf: (context: Context) => MetadataImage,
): ApiHandler<Context> {
  return apiHandler(apis.DescribeAcls, {
    needs: [cluster('Describe')],
    unreadable: unknownAclElement.described,
    handle(context, filter, call) {
      if (context.authorization !== undefined)
        return respondInTurns(context, call, describe(imageOf(context), filter))
      return {
        errorCode: code.SECURITY_DISABLED,
        errorMessage: 'No Authorizer is configured on the broker',
      }
    },
  })
}

function* describe(
  image: MetadataImage,
  filter: DescribeAclsRequest,
): Generator<void, Input<typeof DescribeAclsResponse>> {
  const resources = new Map<
    string,
    { resourceType: number; resourceName: string; patternType: number; acls: Acl[] }
  >()
  for (const acl of image.acls.values()) {
    yield
    if (!matchesFilter(filter, acl)) continue
    const { resourceType, resourceName, patternType } = acl
    const key = `${resourceType}:${patternType}:${resourceName}`
    const resource = resources.get(key) ?? { resourceType, resourceName, patternType, acls: [] }
    resources.set(key, resource)
    resource.acls.push(acl)
  }
  return { resources: [...resources.values()] }
}
