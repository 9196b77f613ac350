/**
 * Runs in the page of a watched cluster. Adds `meterPauses`, which starts to measure and returns a function that stops. That returns the
 * longest pause of the page, and that of the page or the main process.
 */
export async function addPauseMeter() {
  const tick = () => new Promise((done) => setTimeout(done, 4));
  // Input reaches the page through the main process, so a pause of either blocks the window.
  const roundTrip = () => tick().then(() => window.raftyard.invoke('kv:allow', {}));
  await roundTrip();
  window.meterPauses = () => {
    let running = true;
    const waits = [tick, roundTrip].map(async (turn) => {
      let longest = 0;
      while (running) {
        const began = performance.now();
        await turn();
        longest = Math.max(longest, performance.now() - began);
      }
      return longest;
    });
    return () => {
      running = false;
      return Promise.all(waits);
    };
  };
}
