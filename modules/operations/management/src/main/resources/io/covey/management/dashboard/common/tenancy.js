// Whether the cluster has tenants, which the frame polls for all pages.
import {createContext, useContext} from './page.js';

export const TenantsEnabled = createContext(undefined);

/** Matches a name with a tenant's prefix, and captures the tenant. */
export const TENANT_PREFIX = /^\$tenants\/([^/]+)\//;

/** @returns {boolean | undefined} undefined until a node has responded */
export function useTenantsEnabled() {
  return useContext(TenantsEnabled);
}
