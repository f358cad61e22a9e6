// Actions on one client, on selected ones, or on all that a filter finds. Each says first what it reaches.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {t} from '../i18n/text.js';
import {Dialog, Field, Said} from '../common/parts.js';
import {RemovalDialog, target} from '../common/removal.js';

const ACTIONS = {
  disconnect: [t('actions.disconnect'), t('actions.closesConnectionKeeps')],
  end: [t('actions.deleteSession'), t('actions.closesConnectionDeletes')],
  purge: [t('actions.purgeQueue'), t('actions.deletesQueuedMessages')],
  move: [t('actions.moveQueue'), t('actions.movesQueuedMessages')],
  subscribe: [t('common.subscribe'), t('actions.subscribesClientBehalf')],
  unsubscribe: [t('common.unsubscribe'), t('actions.unsubscribesClientBehalf')],
  bind: [t('actions.bind'), t('actions.bindEffect')],
  unbind: [t('actions.unbind'), t('actions.unbindEffect')],
};

/** The field that an action requires: its name, label and example. */
const ARGUMENTS = {
  move: ['to', t('actions.targetClientId')],
  bind: ['to', t('actions.newOwner')],
  subscribe: ['filter', t('common.topicFilter'), 'home/#'],
  unsubscribe: ['filter', t('common.topicFilter'), 'home/#'],
};

const DANGEROUS = ['end', 'purge'];

/** Returns the actions that a role may use. The support role can only disconnect. */
export function permitted(names, mayChange) {
  return names.filter((name) => mayChange || name === 'disconnect');
}

export function actionName(action) {
  return ACTIONS[action][0];
}

/** Asks for the arguments of an action. They are part of what its dry run covers. */
function Arguments({action, submitText, set, close}) {
  const [title, meaning] = ACTIONS[action];
  const [name, label, example] = ARGUMENTS[action];
  function submit(event) {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(event.target));
    set(action === 'subscribe' ? {...fields, qos: Number(fields.qos), noLocal: 'noLocal' in fields, retainAsPublished: 'retainAsPublished' in fields} : fields);
  }
  return html`<${Dialog} title=${title} close=${close}><form class="stack" onSubmit=${submit}>
    <p>${meaning}</p>
    <${Field} label=${label}><input name=${name} required placeholder=${example} spellcheck=${false} /><//>
    ${action === 'subscribe' && html`
      <${Field} label="QoS"><select name="qos">${[0, 1, 2].map((qos) => html`<option value=${qos} defaultSelected=${qos === 1}>${qos}</option>`)}</select><//>
      <label class="check"><input type="checkbox" name="noLocal" />${t('client.noLocal')}</label>
      <label class="check"><input type="checkbox" name="retainAsPublished" />${t('client.retainAsPublished')}</label>`}
    <div class="actions"><button class="main">${submitText}</button><button type="button" onClick=${close}>${t('common.cancel')}</button></div>
  </form><//>`;
}

/**
 * @param client the client id, or undefined for all that `selection` finds
 * @param clients several client ids, instead of `client`
 * @param given the arguments of the action, if they are known
 */
export function Confirm({action, client, clients, selection = {}, given, close, done}) {
  const [entered, setEntered] = useState(null);
  const named = clients ?? (client === undefined ? undefined : [client]);
  const [title, meaning] = ACTIONS[action];
  // For one client, only a move has numbers that the form of its arguments does not show.
  const isFormEnough = named?.length === 1 && action !== 'move';
  const values = given ?? entered;
  if (action in ARGUMENTS && !values) {
    return html`<${Arguments} action=${action} submitText=${isFormEnough ? title : t('removal.preview')} set=${setEntered} close=${close} />`;
  }
  const body = {action, ...values};
  const endsGroups = action === 'disconnect' || action === 'unsubscribe' && values.filter.startsWith('$share/');
  const targets = named?.map((id) => ({name: id, ...target('POST', `clients/${encodeURIComponent(id)}/actions`, {}, body)}))
    ?? [target('POST', 'clients/actions', Object.keys(selection).length === 0 ? {clientId: '*'} : selection, body)];
  return html`<${RemovalDialog} title=${title} targets=${targets} keeps harmless=${!DANGEROUS.includes(action)} immediate=${entered && isFormEnough}
      sliced=${!named && !selection.queued && !selection.dropped} endsGroups=${endsGroups} newMessages=${(endsGroups || ['end', 'move'].includes(action)) && 'withNewMessages'}
      examples=${(response) => response.clients} close=${close} done=${done}>
    <p>${meaning}</p>${values && html`<p>${ARGUMENTS[action][1]}: <b><${Said} text=${values[ARGUMENTS[action][0]]} /></b></p>`}<//>`;
}

/**
 * Buttons for actions. `names` are those that make sense. The dialogue stays when its button goes, since an action may end
 * what made sense of it.
 */
export function Actions({client, mayChange = true, names = ['disconnect', 'subscribe', 'unsubscribe', 'move', 'purge', 'end'], ...more}) {
  const [open, setOpen] = useState(null);
  return html`<div class="actions" role="group" aria-label=${client === undefined ? t('actions.actionsAllMatching') : t('actions.actionsClient')}>
    ${permitted(names, mayChange).map((name) => html`<button key=${name} class=${`small ${DANGEROUS.includes(name) ? 'danger' : ''}`} onClick=${() => setOpen(name)}>${ACTIONS[name][0]}</button>`)}
    ${open && html`<${Confirm} key=${open} action=${open} client=${client} close=${() => setOpen(null)} ...${more} />`}
  </div>`;
}
