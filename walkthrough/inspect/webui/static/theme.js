// The dark mode button. A browser denies storage to a sandboxed frame, where the choice lasts until a reload.
'use strict';

{
  const key = 'kuberow theme';
  const { style } = document.documentElement;
  try {
    style.colorScheme = localStorage.getItem(key) ?? '';
  } catch { /* the system's setting applies */ }

  element('#theme', HTMLElement).addEventListener('click', () => {
    const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
    style.colorScheme = (style.colorScheme || system) === 'dark' ? 'light' : 'dark';
    try {
      if (style.colorScheme === system) localStorage.removeItem(key); // so that the page follows the system again
      else localStorage.setItem(key, style.colorScheme);
    } catch { /* the page has changed anyway */ }
  });
}
