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
  return html`<${Dialog} title=${t('Delete a user')} close=${close}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('The user is deleted.')} /><button class="main" onClick=${close}>${t('Close')}</button>` : html`
      <p><b><${Said} text=${user} /></b></p><p>${t('Clients with this user name do not get in any more.')}</p>
      ${work.failure && html`<${Failure} failure=${work.failure} />`}
      <div class="actions"><button class="main danger" disabled=${work.busy} onClick=${() => work.run()}>${t('Delete')}</button><button onClick=${close}>${t('Cancel')}</button></div>`}
  <//>`;
}

export function Users({mayChange}) {
  const found = useAnswer('users');
  const [deleting, remove] = useState(null);
  const columns = [[t('User'), (user) => html`<${Said} text=${user} />`]];
  if (mayChange) {
    columns.push(['', (user) => html`<div class="actions tight"><${SetPassword} user=${user} done=${found.reload} />
      <button class="small danger" onClick=${() => remove(user)}>${t('Delete')}</button></div>`]);
  }
  if (found.failure?.status === BAD_REQUEST) {
    return html`<${Title} text=${t('Users')} /><${Notice} title=${t('This node has no password file')}>
      ${t('To check user names and passwords, make one by "covey passwd FILE USER", name it in auth.password-file, and start the nodes again.')}<//>`;
  }
  return html`<${Title} text=${t('Users')}>${mayChange && html`<${SetPassword} text=${t('Add a user')} done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('Users')} rows=${answer.users} keyOf=${(user) => user} columns=${columns} empty=${t('There is no user.')} />`}<//><//>
    ${deleting !== null && html`<${Delete} user=${deleting} close=${() => remove(null)} done=${found.reload} />`}`;
}
