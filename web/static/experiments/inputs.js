// The inputs of an experiment. Each has a field for its number, and a slider with a logarithmic scale.

// scaleOf returns the functions between the number in a field and the place of its slider. A range that begins at 0
// is shifted, because 0 has no logarithm.
function scaleOf(field, slider) {
    const min = Number(field.min),
        max = Number(field.max),
        shift = min ? 0 : max / 1000;
    const whole = Math.log((max + shift) / (min + shift));
    return {
        place: () => (slider.max * Math.log((field.valueAsNumber + shift) / (min + shift))) / whole,
        number: () => {
            const exact = (min + shift) * Math.exp((whole * slider.value) / slider.max) - shift;
            return Math.min(Math.max(Number(Number(exact.toPrecision(2)).toFixed(3)), min), max);
        },
    };
}

// watchInputs sets the sliders of a form, and calls change with the name and the new value of an input: "rtt", "2ms".
export function watchInputs(form, change) {
    for (const input of form.querySelectorAll(".input")) {
        const [field, slider] = input.querySelectorAll("input");
        const scale = scaleOf(field, slider);
        const describe = () => (slider.ariaValueText = field.value + field.dataset.unit);
        slider.value = scale.place();
        slider.step = 10;
        describe();
        input.oninput = ({target}) => {
            if (target === slider) {
                field.value = scale.number();
            }
            if (field.validity.valid) {
                if (target === field) {
                    slider.value = scale.place();
                }
                change(field.name, describe());
            }
        };
        field.onchange = () => field.reportValidity();
    }
}
