/** Maximum number of concurrent SSH logins. Each login blocks this process for about 6 ms. */
const maxConcurrentLogins = 20;

/** The priority and state of an SSH login in the queue. */
export interface LoginTicket {
  /** What needs the login. A login for a Docker API call has priority over a login for a stream, such as Docker's event stream. */
  wantedBy: 'a stream' | 'a call';
  /** While the login is queued, deadlines of the calls that wait for it are suspended. */
  state: 'queued' | 'not queued';
}

interface QueuedLogin {
  ticket: LoginTicket;
  begin: () => void;
}

const waiting: QueuedLogin[] = [];
let running = 0;

/**
 * Runs a login when a slot is free. Logins for Docker calls go first. The slots exist to limit CPU use. A login that waits for an
 * unresponsive server uses no CPU, so it can call `releaseSlot` to free its slot early.
 */
export async function runQueuedLogin<T>(
  ticket: LoginTicket,
  login: (releaseSlot: () => void) => Promise<T>,
): Promise<T> {
  ticket.state = 'queued';
  await new Promise<void>((begin) => {
    waiting.push({ ticket, begin });
    beginNext();
  });
  ticket.state = 'not queued';
  let holdsSlot = true;
  const releaseSlot = () => {
    if (!holdsSlot) return;
    holdsSlot = false;
    running -= 1;
    beginNext();
  };
  return login(releaseSlot).finally(releaseSlot);
}

function beginNext(): void {
  if (running >= maxConcurrentLogins) return;
  const urgent = waiting.findIndex(({ ticket }) => ticket.wantedBy === 'a call');
  const [next] = waiting.splice(Math.max(0, urgent), 1);
  if (next === undefined) return;
  running += 1;
  next.begin();
}
