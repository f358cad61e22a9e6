// Reloads the dashboard if it fails to start, and shows a message if that does not help. Browsers do not retry a failed
// file, and abort requests when a network interface changes. The server inlines this script, so it cannot fail to load.
{
  const RELOAD_DELAYS_MILLIS = [250, 1_000, 2_000];
  const START_TIMEOUT_MILLIS = 30_000;
  let fileFailed = false;

  const check = () => {
    clearTimeout(timeout);
    removeEventListener('load', check);
    // The history entry survives a reload and, unlike sessionStorage, is available if the user has blocked site data.
    const reloads = history.state?.reloads ?? 0;
    history.replaceState(null, '');
    if (!fileFailed && document.getElementById('page')?.hasChildNodes()) {
      return;
    }
    if (reloads < RELOAD_DELAYS_MILLIS.length) {
      setTimeout(() => {
        history.replaceState({reloads: reloads + 1}, '');
        location.reload();
      }, RELOAD_DELAYS_MILLIS[reloads]);
    } else {
      stop(); // a pending style sheet blocks rendering
      document.getElementById('load-failure')?.removeAttribute('hidden');
    }
  };

  const timeout = setTimeout(check, START_TIMEOUT_MILLIS);
  addEventListener('load', check);
  // A failed preload alone is harmless: during a rolling upgrade, the page can list a module that nothing imports.
  addEventListener('error', ({target}) => {
    fileFailed ||= target instanceof Element && target.matches('script, link[rel=stylesheet]');
  }, {capture: true});
}
