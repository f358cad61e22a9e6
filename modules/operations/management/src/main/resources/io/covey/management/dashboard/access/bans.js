// The bans of client ids, users, addresses and certificates.
import {html} from '../common/page.js';
import {ask, useAnswer, withQuery} from '../common/api.js';
import {caller, clock, t} from '../i18n/text.js';
import {Answered, Card, Field, Said, Table, Title} from '../common/parts.js';
import {Change, write} from '../common/change.js';
import {Duration} from '../common/controls.js';
import {ExportCsv} from '../common/csv.js';
import {TENANT_PREFIX, useTenantsEnabled} from '../common/tenancy.js';
import {reviewConnected} from './connected-clients.js';

/** @typedef {{type: string, value: string, reason: string, by: string, until: string | null}} Ban */

/** @type {Record<string, unknown>} */
const TYPES = {client: t('common.clientId'), user: t('common.user'), address: t('bans.addressOrNetwork'), certificate: t('bans.certificate')};
const REFRESH_SECONDS = 10;
const CONFLICT = 409;

/** The error of a ban that would have shortened an existing one. */
export class LongerBanExists extends Error {}

/**
 * The form fields that `addBan` reads.
 *
 * @param {{values?: string[]}} properties what is banned, if that is fixed
 */
export function BanTerms({values}) {
  const asksTenant = useTenantsEnabled() !== false && !values?.every((value) => TENANT_PREFIX.test(value));
  return html`${asksTenant && html`<${Field} label=${t('tenants.tenant')} hint=${t('bans.tenantHint')}>
      <input name="tenant" placeholder=${t('bans.allTenants')} spellcheck=${false} /><//>`}
    <${Duration} label=${t('bans.duration')} name="seconds" placeholder=${t('bans.permanent')} />
    <${Field} label=${t('bans.reason')}><input name="reason" maxlength="500" /><//>
    <label class="check"><input type="checkbox" name="replace" value="true" />${t('bans.replace')}</label>`;
}

/**
 * Returns the value of a ban with the prefix of its tenant.
 *
 * @param {Record<string, string>} fields type, value and tenant
 */
export function scopedValue({type, value, tenant}) {
  const named = TENANT_PREFIX.exec(value)?.[1];
  if (tenant && (type === 'address' || type === 'certificate')) {
    throw new Error(String(t('bans.addressHasNoTenant')));
  }
  if (tenant && named && named !== tenant) {
    throw new Error(String(t('bans.otherTenant', {value, tenant})));
  }
  return tenant && !named ? `$tenants/${tenant}/${value}` : value;
}

/** @param {Record<string, string>} fields type, value and those of `BanTerms` */
export async function addBan(fields) {
  const {type, seconds, reason, replace} = fields;
  const scoped = scopedValue(fields);
  try {
    return await write('POST', 'bans', {type, value: scoped, reason, seconds: Number(seconds), replace: Boolean(replace)});
  } catch (cause) {
    const {status, message} = /** @type {Error & {status?: number}} */ (cause);
    throw status === CONFLICT && message.includes('longer ban') ? new LongerBanExists(String(t('bans.longerExists', {value: scoped})), {cause}) : cause;
  }
}

/** @param {{clientId?: string, kind?: string, done?: () => void}} properties */
export function AddBan({clientId = '', kind, done}) {
  const review = (/** @type {Record<string, string>} */ fields) => reviewConnected(fields.type, scopedValue(fields));
  return html`<${Change} text=${clientId ? t('bans.ban') : t('bans.add')} confirm=${t('bans.ban')} kind=${kind} send=${addBan} review=${review} done=${done}>
    <p>${t('bans.effect')}</p>
    <${Field} label=${t('bans.type')}><select name="type">${Object.entries(TYPES).map(([type, text]) => html`<option value=${type}>${text}</option>`)}</select><//>
    <${Field} label=${t('configuration.value')}><input name="value" required defaultValue=${clientId} spellcheck=${false} /><//>
    <${BanTerms} />
  <//>`;
}

/** @param {{mayKick: boolean}} properties */
export function Bans({mayKick}) {
  const found = useAnswer('bans', REFRESH_SECONDS);
  /** @type {[unknown, (ban: Ban) => unknown][]} */
  const columns = [
    [t('bans.type'), (ban) => TYPES[ban.type]],
    [t('configuration.value'), (ban) => html`<${Said} text=${ban.value} />`],
    [t('bans.until'), (ban) => ban.until ? clock(ban.until) : t('bans.permanent')],
    [t('bans.reason'), (ban) => ban.reason ? html`<${Said} text=${ban.reason} />` : '–'],
    [t('changes.who'), (ban) => html`<${Said} text=${caller(ban.by)} />`],
    ['', (ban) => mayKick && html`<${Change} text=${t('bans.lift')} confirm=${t('bans.lift')} done=${found.reload}
      send=${() => ask(withQuery('bans', {type: ban.type, value: ban.value}), {method: 'DELETE'})}><p><b><${Said} text=${ban.value} /></b></p><//>`],
  ];
  if (useTenantsEnabled() !== false) {
    columns.splice(2, 0, [t('tenants.tenant'), (ban) => TENANT_PREFIX.exec(ban.value)?.[1] ?? t('bans.allTenants')]);
  }
  return html`<${Title} text=${t('bans.title')}><${ExportCsv} path="bans" list="bans" />${mayKick && html`<${AddBan} kind="main" done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${(/** @type {{bans: Ban[]}} */ answer) => html`
      <${Table} label=${t('bans.title')} rows=${answer.bans} keyOf=${(/** @type {Ban} */ ban) => `${ban.type}/${ban.value}`}
        columns=${columns} empty=${t('bans.none')} />`}<//><//>`;
}
