// The pages under /why. They can be read and answered without this script. It lets the run show the answer before the
// text does, and follows links from the playground.
import "./learn.js";
import {defineFigure} from "./shared/figure.js";
import {inSite} from "./shared/site.js";

defineFigure(inSite("/"));

addEventListener("DOMContentLoaded", () => {
    document.querySelectorAll(".prediction").forEach(connectPrediction);
    document.querySelectorAll(".orderings").forEach(connectOrderings);
    for (const apart of document.querySelectorAll("figure .apart")) {
        apart
            .closest("figure")
            .querySelector("parley-play")
            .addEventListener("parley-time", ({detail}) => {
                apart.hash = apart.hash.replace(/&t=[^&]*/, `&t=${detail.t}ns`);
            });
    }
    openLinkedAnswer();
    addEventListener("hashchange", openLinkedAnswer);
    followLinkFromPlayground([...document.querySelectorAll("[data-explains]")]);
});

// openLinkedAnswer shows the answer if the address ends with #answer. Not every browser opens it without this.
function openLinkedAnswer() {
    const answer = document.getElementById("answer");
    if (answer && location.hash === "#answer") {
        answer.parentElement.open = true;
        answer.scrollIntoView();
    }
}

// connectPrediction plays the figure when the reader has chosen. The explanations wait until the run has shown the answer.
function connectPrediction(prediction) {
    const figure = prediction.querySelector("parley-play");
    const reveal = () => {
        if (prediction.classList.contains("running")) {
            prediction.classList.remove("running");
            prediction.parentElement.querySelector(":scope > .answer")?.setAttribute("open", "");
        }
    };
    prediction.addEventListener(
        "change",
        () => {
            prediction.classList.add("running");
            figure.scrollIntoView({block: "nearest"});
            if (figure.frame || figure.saved) {
                figure.send({type: "seek", to: figure.getAttribute("t")});
            }
            figure.send({type: "play"});
        },
        {once: true},
    );
    prediction.querySelector(".waiting button").addEventListener("click", reveal);
    figure.addEventListener("parley-error", reveal);
    figure.addEventListener("parley-time", ({detail}) => {
        if (detail.t >= Number(prediction.dataset.answered)) {
            reveal();
        }
    });
}

// connectOrderings lets the reader choose which client takes its next step. The page lists the state after every order.
// Switching to another run keeps the order, so that the reader sees what the change does to it.
function connectOrderings(section) {
    const find = (selector) => section.querySelector(selector);
    const runs = [...section.querySelectorAll(".moves")];
    let run = runs[0];
    let order = "";
    const show = (wanted) => {
        const states = JSON.parse(run.dataset.states);
        order = wanted in states ? wanted : "";
        const {picture, description, outcome} = states[order];
        Object.assign(find("img"), {src: inSite(picture), alt: description});
        const text = outcome ?? run.querySelector("template").innerHTML;
        if (find(".task").innerHTML !== text) {
            // screen readers announce every change
            find(".task").innerHTML = text;
        }
        find(".task").classList.toggle("outcome", Boolean(outcome));
        for (const other of runs) {
            other.hidden = other !== run;
        }
        run.querySelectorAll("[role=group]").forEach((group, client) => {
            const taken = order.split(client).length - 1;
            group.querySelectorAll("button").forEach((button, step) => {
                button.disabled = step !== taken;
                button.className = step < taken ? "taken" : step === taken ? "main" : "";
                button.onclick = () => {
                    show(order + client);
                    (button.nextElementSibling ?? run.querySelector(":enabled") ?? find(":checked")).focus({
                        preventScroll: true,
                    });
                };
            });
        });
    };
    section.querySelectorAll("input").forEach((input, i) => {
        input.addEventListener("change", () => {
            run = runs[i];
            show(order);
        });
    });
    find("[name=undo]").addEventListener("click", () => show(order.slice(0, -1)));
    find("[name=reset]").addEventListener("click", () => show(""));
    show("");
}

// followLinkFromPlayground goes from /why#raft/pre-vote to the page that explains this rule, option or operation.
// If there is no such page, it shows the questions about the algorithm.
function followLinkFromPlayground(pages) {
    const id = location.hash.slice(1);
    const page = id && pages.find((item) => item.dataset.explains.split(" ").includes(id));
    if (page) {
        location.replace(page.querySelector("a").href);
    } else if (!document.getElementById(id)) {
        document.querySelector(`[data-algorithms~="${CSS.escape(id.split("/")[0])}"]`)?.scrollIntoView();
    }
}
