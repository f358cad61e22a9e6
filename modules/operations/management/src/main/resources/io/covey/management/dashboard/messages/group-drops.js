// The messages that Shared Subscription groups have dropped.
import {html} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {number, t} from '../i18n/text.js';
import {Badge} from '../common/parts.js';

/** @typedef {{group: string, subscription: string, tenant: string | null, dropped: number}} GroupDrops */

const REFRESH_SECONDS = 5;

/** @returns {(isGroup: (drops: GroupDrops) => boolean) => unknown} a function that renders the number of one group */
export function useGroupDrops() {
  const {answer, failure} = useAnswer('subscriptions/drops', REFRESH_SECONDS);
  return (isGroup) => {
    const dropped = answer?.groups.find(isGroup)?.dropped;
    if (dropped) {
      return html`<span title=${t('group.droppedHint')}><${Badge} kind="bad">${number(dropped)}<//></span>`;
    }
    return answer && !failure && answer.missing.nodes.length === 0 ? '0' : '?';
  };
}
