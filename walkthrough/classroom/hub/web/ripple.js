
// The student's page cannot see the keys that are pressed in this frame, and moves between its panes with F6.
addEventListener('keydown', event => {
  if (event.key !== 'F6') return;
  event.preventDefault();
  parent.postMessage(event.shiftKey ? 'previous pane' : 'next pane', '*');
});
