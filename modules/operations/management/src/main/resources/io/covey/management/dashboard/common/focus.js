// Keeps the keyboard focus in the open dialog or in the page when the focused element is removed.
export function keepFocus() {
  /** @type {Element | null} */
  let focused = null;
  document.addEventListener('focusin', () => {
    focused = document.activeElement;
  });
  new MutationObserver(() => {
    if (focused && !focused.isConnected && document.activeElement === document.body) {
      const next = /** @type {HTMLElement | null} */ (document.querySelector('dialog[open]') ?? document.querySelector('main'));
      next?.focus({preventScroll: true});
    }
  }).observe(document.body, {childList: true, subtree: true});
}
