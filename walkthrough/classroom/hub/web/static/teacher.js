// The teacher's page. It keeps requesting the whole class, and changes only the cells that differ.
import { byID, call, guarded, logIn, logOut, sentence, show, SIGNED_OUT } from './common.js';
import { plural } from './record-common.js';
import { loadCatalog, showAssignments } from './teacher-assignments.js';
import { course, go, input, isTeacher, place, refresh } from './teacher-common.js';
import './teacher-import.js';
import { showProgress } from './teacher-progress.js';
import { showRoster } from './teacher-roster.js';
import './teacher-schedule.js';
import { showScores } from './teacher-scores.js';

const SECTIONS = { progress: showProgress, assignments: showAssignments, scores: showScores, roster: showRoster };
const STILL_THE_TEACHER = 409; // the status for an assistant's link in the teacher's browser

/** A large class is requested less often, because the response has every score. */
const pause = () => 1000 + (course?.scores.length ?? 0) / 2;

function render() {
  for (const id of ['overview', 'sections', 'leave']) byID(id).hidden = false;
  document.body.classList.toggle('teacher', isTeacher());
  byID('invitation').hidden = !course.enrolling;
  byID('enrolled').hidden = course.enrolling;
  show(byID('outage'), course.outage && `${sentence(course.outage)} Students reconnect when it is back. ` +
    'Due dates and time limits keep running.');
  show(byID('strangers'), course.strangers.length ? `Signed in, but not on the roster: ${
    course.strangers.join(', ')}. To admit a student, enter that login under Roster, or import it.` : '');
  show(byID('url'), course.url);
  show(byID('code'), course.code);
  show(byID('you'), isTeacher() ? '' : `Assistant: ${course.you.name}`);
  input('enrolling').checked = course.enrolling;
  const waiting = course.students.filter(s => s.state === 'help').length;
  show(byID('summary'), plural(course.students.length, 'student') + (waiting ? `, ${waiting} waiting for help` : ''));
  document.title = `${waiting ? `(${waiting}) ` : ''}kuberow class: teacher`;
  for (const [name, showSection] of Object.entries(SECTIONS)) {
    byID(`to-${name}`).ariaCurrent = name === place.section ? 'page' : null;
    byID(`${name}-section`).hidden = name !== place.section;
    if (name === place.section) showSection();
  }
}

addEventListener('course', render);
for (const name of Object.keys(SECTIONS)) {
  byID(`to-${name}`).onclick = () => {
    show(byID('report'));
    go({ section: name });
  };
}
for (const button of document.querySelectorAll('.dismiss')) {
  button.addEventListener('click', () => button.closest('dialog')?.close());
}
byID('enrolling').onchange = guarded(() => call('teacher/enrollment', input('enrolling').checked));
byID('leave').onclick = guarded(() => logOut('teacher'));

guarded(async () => {
  await logIn('teacher').catch(error => {
    if (error.cause !== STILL_THE_TEACHER) throw error;
    show(byID('warning'), sentence(error));
  });
  history.replaceState(place, '');
  await loadCatalog();
  for (let failure = ''; ; await new Promise(resolve => setTimeout(resolve, pause()))) {
    const now = await refresh().then(() => '', error => {
      if (error.cause === 401) location.reload(); // someone else may be at this browser now
      if (error.cause === SIGNED_OUT) byID('overview').hidden = true;
      return sentence(error);
    });
    if (now !== failure) show(byID('warning'), failure = now);
  }
})();
