// Downloads a backup file, and shows how to restore it.
import {html} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {sessionUrl} from '../common/session.js';
import {number, t} from '../i18n/text.js';
import {Answered, Card, Notice, Prose, Title} from '../common/parts.js';
import {Facts} from '../common/controls.js';

const BACKUP_COMMAND = 'covey backup --to covey.backup';
const RESTORE_COMMAND = 'covey restore --from covey.backup --data DIRECTORY --node NODE_NAME --cluster CLUSTER_NAME';

/** @param {{mayChange: boolean}} properties */
export function Backup({mayChange}) {
  const found = useAnswer('nodes');
  /** @param {{nodes: Record<string, number>[]}} response */
  function contents({nodes}) {
    /** @param {string} field */
    const total = (field) => number(nodes.reduce((sum, node) => sum + (node[field] ?? 0), 0));
    return html`<${Facts} facts=${[
      [t('node.sessions'), total('sessions')],
      [t('overview.queuedMessages'), total('queueMessages')],
      [t('common.retainedMessages'), total('retainedMessages')],
    ]} />`;
  }
  return html`<${Title} text=${t('backup.title')} />
    <${Card} title=${t('backup.create')}>
      <p>${t('backup.contents')}</p>
      <${Answered} from=${found}>${contents}<//>
      ${mayChange ? html`<div class="actions"><a class="button" href=${sessionUrl('backup')} download>${t('backup.download')}</a></div>`
        : html`<${Notice} title=${t('backup.needsOperator')} />`}
      <p class="faint">${t('backup.scheduled')}</p><pre>${BACKUP_COMMAND}</pre><//>
    <${Card} title=${t('backup.restore')}><${Notice} kind="warning" title=${t('backup.restoreEffect')} />
      <p><${Prose} text=${t('backup.restoreSteps')} /></p><pre>${RESTORE_COMMAND}</pre><//>`;
}
