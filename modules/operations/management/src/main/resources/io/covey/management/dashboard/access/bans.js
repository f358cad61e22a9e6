// The bans of client ids, users and addresses.
import {html} from '../common/page.js';
import {ask, useAnswer, withQuery} from '../common/api.js';
import {caller, clock, duration, t} from '../i18n/text.js';
import {Answered, Card, Field, Said, Table, Title} from '../common/parts.js';
import {Change, write} from '../common/change.js';
import {ExportCsv} from '../common/csv.js';

/** @typedef {{type: string, value: string, reason: string, by: string, until: string | null}} Ban */

/** @type {Record<string, unknown>} */
const TYPES = {client: t('common.clientId'), user: t('common.user'), address: t('bans.addressOrNetwork')};
const SECONDS = [900, 3_600, 86_400, 7 * 86_400];
const REFRESH_SECONDS = 10;

/** The form fields `seconds` and `reason`. */
export function BanTerms() {
  return html`<${Field} label=${t('bans.duration')}><select name="seconds"><option value="0">${t('bans.permanent')}</option>
      ${SECONDS.map((seconds) => html`<option value=${seconds}>${duration(seconds)}</option>`)}</select><//>
    <${Field} label=${t('bans.reason')}><input name="reason" maxlength="500" /><//>`;
}

/** @param {{clientId?: string, kind?: string, done?: () => void}} properties */
export function AddBan({clientId = '', kind, done}) {
  /** @param {Record<string, string>} fields */
  const send = (fields) => write('POST', 'bans', {...fields, seconds: Number(fields.seconds)});
  return html`<${Change} text=${clientId ? t('bans.ban') : t('bans.add')} confirm=${t('bans.ban')} kind=${kind} send=${send} done=${done}>
    <p>${t('bans.effect')}</p>
    <${Field} label=${t('bans.type')}><select name="type">${Object.entries(TYPES).map(([type, text]) => html`<option value=${type}>${text}</option>`)}</select><//>
    <${Field} label=${t('configuration.value')}><input name="value" required defaultValue=${clientId} spellcheck=${false} /><//>
    <${BanTerms} />
  <//>`;
}

/** @param {{mayChange: boolean}} properties */
export function Bans({mayChange}) {
  const found = useAnswer('bans', REFRESH_SECONDS);
  /** @type {[unknown, (ban: Ban) => unknown][]} */
  const columns = [
    [t('bans.type'), (ban) => TYPES[ban.type]],
    [t('configuration.value'), (ban) => html`<${Said} text=${ban.value} />`],
    [t('bans.until'), (ban) => ban.until ? clock(ban.until) : t('bans.permanent')],
    [t('bans.reason'), (ban) => ban.reason ? html`<${Said} text=${ban.reason} />` : '–'],
    [t('changes.who'), (ban) => html`<${Said} text=${caller(ban.by)} />`],
    ['', (ban) => mayChange && html`<${Change} text=${t('bans.lift')} confirm=${t('bans.lift')} done=${found.reload}
      send=${() => ask(withQuery('bans', {type: ban.type, value: ban.value}), {method: 'DELETE'})}><p><b><${Said} text=${ban.value} /></b></p><//>`],
  ];
  return html`<${Title} text=${t('bans.title')}><${ExportCsv} path="bans" list="bans" />${mayChange && html`<${AddBan} kind="main" done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${(/** @type {{bans: Ban[]}} */ answer) => html`
      <${Table} label=${t('bans.title')} rows=${answer.bans} keyOf=${(/** @type {Ban} */ ban) => `${ban.type}/${ban.value}`}
        columns=${columns} empty=${t('bans.none')} />`}<//><//>`;
}
