// The MQTT users in the password file.
import {html} from './page.js';
import {useState} from './hooks.js';
import {ask, useAnswer} from './api.js';
import {t} from './text.js';
import {Answered, Applied, Card, Dialog, Failure, Notice, Said, Table, Title, useWork} from './parts.js';
import {SetPassword} from './password.js';

/** What a node without a password file answers. */
const BAD_REQUEST = 400;

function Delete({user, close, done}) {
  const work = useWork(async () => {
    const result = await ask(`users/${encodeURIComponent(user)}`, {method: 'DELETE'});
    done();
    return result;
  });
  return html`<${Dialog} title=${t('users.deleteUser')} close=${close}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('users.userDeleted')} /><button class="main" onClick=${close}>${t('common.close')}</button>` : html`
      <p><b><${Said} text=${user} /></b></p><p>${t('users.clientsNoLonger')}</p>
      ${work.failure && html`<${Failure} failure=${work.failure} />`}
      <div class="actions"><button class="main danger" disabled=${work.busy} onClick=${() => work.run()}>${t('common.delete')}</button><button onClick=${close}>${t('common.cancel')}</button></div>`}
  <//>`;
}

export function Users({mayChange}) {
  const found = useAnswer('users');
  const [deleting, remove] = useState(null);
  const columns = [[t('common.user'), (user) => html`<${Said} text=${user} />`]];
  if (mayChange) {
    columns.push(['', (user) => html`<div class="actions tight"><${SetPassword} user=${user} done=${found.reload} />
      <button class="small danger" onClick=${() => remove(user)}>${t('common.delete')}</button></div>`]);
  }
  if (found.failure?.status === BAD_REQUEST) {
    return html`<${Title} text=${t('common.users')} /><${Notice} title=${t('users.nodeNoPassword')}>
      ${t('users.enablePasswordAuthentication')}<//>`;
  }
  return html`<${Title} text=${t('common.users')}>${mayChange && html`<${SetPassword} text=${t('common.addUser')} done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('common.users')} rows=${answer.users} keyOf=${(user) => user} columns=${columns} empty=${t('users.noUsers')} />`}<//><//>
    ${deleting !== null && html`<${Delete} user=${deleting} close=${() => remove(null)} done=${found.reload} />`}`;
}
