// Fits each saved page of the web UI into its frame: only the ripple and its timeline, with nothing cut off.
'use strict';

{
  const FRAMED_STYLE = `
    body { padding-top: 16px; }
    header, #query, #live, main > :not(#ripple) { display: none; }
    h1 { margin-top: 0; font-size: 24px; }
    #sentence { margin: 4px 0 28px; font-size: 15px; }
    #key { margin-bottom: 12px; }`;

  /** @param {HTMLIFrameElement} frame */
  function fit(frame) {
    const page = frame.contentDocument; // null if the site was opened from a disk; the frame then scrolls
    if (!page?.querySelector('#ripple')) return;
    page.head.append(Object.assign(page.createElement('style'), { textContent: FRAMED_STYLE }));
    let width = 0;
    let height = 0;
    // At one width, the frame only grows, so that the timeline stays under the pointer that drags it.
    new ResizeObserver(() => requestAnimationFrame(() => {
      height = Math.max(width === frame.offsetWidth ? height : 0, page.body.offsetHeight + 1);
      width = frame.offsetWidth;
      frame.style.height = `${height + 2 * frame.clientTop}px`;
    })).observe(page.body);
  }

  for (const frame of document.querySelectorAll('iframe')) {
    frame.addEventListener('load', () => fit(frame));
    if (frame.contentDocument?.readyState === 'complete') fit(frame);
  }
}
