import {ask, cores} from "../shared/workers.js";

const missing = -1; // sweep.Missing
const batchTime = 60; // how long a worker should be busy with one request, in milliseconds

// Job is the computation of one sweep. It can be paused and continued.
export class Job {
    #next = 0; // the first run that no worker has got
    #batch = 1; // the number of runs in a request
    done = 0;
    paused = false;

    // opened is the answer to the request "open".
    constructor(text, opened) {
        Object.assign(this, opened, {text});
        this.values = new Float64Array(this.runs * this.measures).fill(missing);
    }

    // run computes on all cores, until all runs are done or the job is paused. It calls onProgress after each batch.
    async run(onProgress) {
        this.paused = false;
        const lanes = Array.from({length: cores}, async () => {
            while (!this.paused && this.#next < this.runs) {
                await this.#runBatch();
                onProgress();
            }
        });
        await Promise.all(lanes).catch((error) => {
            this.paused = true;
            throw error;
        });
    }

    async #runBatch() {
        const first = this.#next,
            count = Math.min(this.#batch, this.runs - first),
            begun = performance.now();
        this.#next += count;
        const {values} = await ask({do: "run", text: this.text, first, count});
        this.values.set(values, first * this.measures);
        this.done += count;
        this.#batch = Math.ceil(count * Math.min(batchTime / (performance.now() - begun), 2));
    }

    // ask sends a request about the results so far.
    ask(request) {
        return ask({...request, text: this.text, values: this.values});
    }
}
