// Turns lets a few requests work at once. The others wait, and networks take turns.

// waitMaxMs is how long a request waits for its turn.
const waitMaxMs = 25_000;

// waitingMax is how many requests may wait: from a wide network, from a near one, and from a visitor.
const waitingMax = [1024, 256, 128];

// placeMaxMs is how long a request keeps its place at most. The runtime may cancel a request without notice.
const placeMaxMs = 12_000;

// checkMs is how often a waiting request looks for places that were lost in this way.
const checkMs = 2000;

// slowMs is the time above which a request counts as slow. Its network then goes last, for as long as the request took.
const slowMs = 1000;

export class Turns {
  #placesMax;
  #networkPlacesMax;
  #places = new Set(); // for each request that works: its wide network, and the time at which it loses its place
  #slowUntil = new Map(); // for each wide network that goes last: until when
  #waiting = new FairQueue(); // for each request: its wide network, its deadline, and a function that admits it

  // placesMax requests may work at once, and networkPlacesMax of them from one wide network.
  constructor(placesMax, networkPlacesMax) {
    this.#placesMax = placesMax;
    this.#networkPlacesMax = networkPlacesMax;
  }

  // run calls work in a request's turn, and returns its result. networks are those around the visitor, the widest first.
  // It returns null if too many requests wait, or after waitMaxMs.
  async run(networks, work) {
    this.#admitWaiting();
    if (!this.#waiting.hasSpace(networks, waitingMax)) return null;
    const { promise, resolve } = Promise.withResolvers();
    const request = { network: networks[0], deadline: Date.now() + waitMaxMs, admit: resolve };
    const timer = setTimeout(() => resolve(null), waitMaxMs), checker = setInterval(() => this.#admitWaiting(), checkMs);
    this.#waiting.push(networks, request);
    this.#admitWaiting();
    const place = await promise;
    clearTimeout(timer);
    clearInterval(checker);
    if (!place) this.#waiting.remove(networks, request); // otherwise it would use up a turn of its network
    const start = Date.now();
    try {
      return place && (await work());
    } finally {
      const end = Date.now();
      if (end - start > slowMs) this.#slowUntil.set(networks[0], end + (end - start));
      this.#places.delete(place);
      this.#admitWaiting();
    }
  }

  // #admitWaiting gives the free places to waiting requests.
  #admitWaiting() {
    const now = Date.now(), places = this.#places;
    for (const place of places) if (now > place.lostAt) places.delete(place);
    const mayEnter = (network) => [...places].filter((place) => place.network === network).length < this.#networkPlacesMax;
    for (const [network, until] of this.#slowUntil) if (now > until) this.#slowUntil.delete(network);
    const goesFirst = (network) => mayEnter(network) && !this.#slowUntil.has(network);
    const next = () => this.#waiting.shift(goesFirst) ?? this.#waiting.shift(mayEnter);
    for (let request; places.size < this.#placesMax && (request = next()); ) {
      if (now >= request.deadline) continue; // the runtime has cancelled it
      const place = { network: request.network, lostAt: now + placeMaxMs };
      places.add(place);
      request.admit(place);
    }
  }
}

// FairQueue is a queue in which networks take turns, and within each network its parts do.
class FairQueue {
  size = 0;
  #parts = new Map(); // a FairQueue for each network, in the order of their turns
  #items = []; // if this is the queue of one visitor

  // hasSpace reports whether the queue of each network is below its limit.
  hasSpace([network, ...inner], [max, ...innerMax]) {
    const part = this.#parts.get(network);
    return !part || (part.size < max && part.hasSpace(inner, innerMax));
  }

  // push adds an item for a list of networks, the widest first.
  push([network, ...inner], item) {
    this.size++;
    if (network === undefined) return this.#items.push(item);
    if (!this.#parts.has(network)) this.#parts.set(network, new FairQueue());
    this.#parts.get(network).push(inner, item);
  }

  // remove removes an item that push has added for these networks, and returns whether it was still there.
  remove([network, ...inner], item) {
    const part = this.#parts.get(network), index = this.#items.indexOf(item);
    if (index >= 0) this.#items.splice(index, 1);
    else if (!part?.remove(inner, item)) return false;
    if (part?.size === 0) this.#parts.delete(network);
    this.size--;
    return true;
  }

  // shift removes and returns the next item of a widest network for which mayEnter is true, or undefined.
  shift(mayEnter = () => true) {
    const network = this.#parts.keys().find(mayEnter), part = this.#parts.get(network);
    const item = part ? part.shift() : this.#items.shift();
    this.#parts.delete(network);
    if (part?.size > 0) this.#parts.set(network, part);
    if (item) this.size--;
    return item;
  }
}
