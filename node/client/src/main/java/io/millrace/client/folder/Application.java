package io.millrace.client.folder;

import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.ProgressLine;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * One run of {@code apply}: it shows the plan, has it approved, and lets the node run the steps. Owned by one thread.
 *
 * @param out gets the plan
 * @param progress gets the steps as they are done
 * @param isTerminal whether {@code progress} can redraw a line
 * @param maxWait for a mirror's tables
 */
public record Application(FolderSession session, Approval approval, PrintStream out, PrintStream progress,
        boolean isTerminal, Duration maxWait) {
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    /** Two applies of different files would otherwise undo each other's steps for ever. */
    private static final int MAX_SURPRISES = 3;

    /** Decides whether the steps that were just shown may run. */
    public interface Approval {
        boolean isGiven() throws IOException;
    }

    /** @throws ClientFailure with what the user must do, if the cluster is not as the files say in the end */
    public void run() throws ClientFailure, IOException, InterruptedException {
        int doneCount = 0;
        for (int surprises = 0;;) {
            PlanAnswer plan = awaitPlan();
            out.writeBytes(new PlanText(plan, session.folder()).sql().getBytes(StandardCharsets.UTF_8));
            out.flush();
            if (plan.has("stop")) {
                throw new ClientFailure("Stopped; the lines with Stop say why. "
                        + (doneCount == 0 ? "Nothing was changed." : "The steps so far stay."));
            }
            if (!plan.steps().isEmpty() && !approval.isGiven()) {
                throw new ClientFailure(doneCount == 0 ? "Nothing was changed." : "The steps so far stay.");
            }
            Outcome outcome = runSteps(plan);
            doneCount += outcome.doneCount();
            if (outcome.last().has("end")) {
                progress.println(
                        doneCount == 0 ? "Nothing to do." : "Applied " + PlanText.counted(doneCount, "step") + ".");
                return;
            }
            if (!plan.has("mirror") && ++surprises > MAX_SURPRISES) {
                throw new ClientFailure(
                        "The plan keeps changing. Is somebody applying other files of this folder, or changing its objects?");
            }
            progress.println(plan.has("mirror") ? "Planning the rest."
                    : "The cluster has changed since that plan. This is the new one.");
        }
    }

    /** Plans until the plan has something to do, or is complete. */
    private PlanAnswer awaitPlan() throws ClientFailure, IOException, InterruptedException {
        long startNs = System.nanoTime();
        String reported = "";
        while (true) {
            PlanAnswer plan = session.plan();
            if (plan.has("mistake")) {
                throw new ClientFailure(new PlanText(plan, session.folder()).mistakes());
            }
            List<PlanAnswer.Row> waits = plan.has("job") ? plan.of("job")
                    : plan.steps().isEmpty() ? plan.of("mirror") : List.of();
            if (waits.isEmpty()) {
                return plan;
            }
            String why = TextTable.oneLine(waits.getFirst().text());
            if (plan.has("job")) {
                startNs = System.nanoTime();
            } else if (System.nanoTime() - startNs > maxWait.toNanos()) {
                throw new ClientFailure(why + " That has not happened within " + maxWait.toSeconds()
                        + " s. Check the table's name and the database's _status, and run this again.");
            }
            if (!why.equals(reported)) {
                progress.println("Waiting: " + why);
                reported = why;
            }
            Thread.sleep(PAUSE);
        }
    }

    /** @param last the node's last answer */
    private record Outcome(int doneCount, PlanAnswer last) {}

    /** Returns when no step is left, or when the node has another plan. */
    private Outcome runSteps(PlanAnswer plan) throws ClientFailure, IOException, InterruptedException {
        Set<String> approved = plan.steps().stream().map(PlanAnswer.Row::id).collect(Collectors.toSet());
        List<PlanAnswer.Row> left = plan.steps();
        int doneCount = 0;
        boolean isBusy = false;
        while (true) {
            PlanAnswer answer;
            try (ProgressLine line = new ProgressLine(progress)) {
                left.stream().limit(1).filter(PlanAnswer.Row::isLong).forEach(step -> follow(step, line));
                answer = session.applySome(approved);
            } catch (ClientFailure e) {
                throw new ClientFailure(
                        e.getMessage()
                                + "\nRun the same command again, on any node. It goes on where this one has stopped.",
                        e);
            }
            if (answer.has("busy")) {
                if (!isBusy) {
                    progress.println("Waiting: " + answer.of("busy").getFirst().text());
                }
                isBusy = true;
                Thread.sleep(PAUSE);
                continue;
            }
            for (PlanAnswer.Row row : answer.rows()) {
                if (row.kind().equals("done")) {
                    progress.println(
                            "[" + ++doneCount + "/" + Math.max(doneCount, plan.steps().size()) + "] " + headOf(row));
                } else if (row.kind().equals("notice")) {
                    progress.println("      Notice: " + TextTable.oneLine(row.text()));
                }
            }
            left = answer.steps();
            if (answer.has("failed")) {
                throw new ClientFailure("This step has failed: " + headOf(left.getFirst()) + "\n"
                        + TextTable.oneLine(answer.of("failed").getFirst().text())
                        + "\nThe steps before it stay. Mend the cause and run this again, or apply the former files to go back.");
            }
            if (!answer.has("done") || !left.stream().allMatch(step -> approved.contains(step.id()))) {
                return new Outcome(doneCount, answer);
            }
        }
    }

    /** Returns the beginning of a step's statement, on one line. */
    private static String headOf(PlanAnswer.Row step) {
        String line = TextTable.oneLine(step.statement().replaceAll("(?m)^SET .*;\n", "").replaceAll("\\s+", " "));
        return line.length() <= 100 ? line : line.substring(0, 99) + "…";
    }

    /** Shows how far the job of a step is. Without a terminal, it writes a line now and then. */
    private void follow(PlanAnswer.Row step, ProgressLine line) {
        long startNs = System.nanoTime();
        AtomicLong reportCount = new AtomicLong();
        line.follow("apply-progress", () -> {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNs);
            boolean isDue = elapsed.dividedBy(REPORT_INTERVAL) > reportCount.get();
            if (isTerminal || isDue) {
                reportCount.set(elapsed.dividedBy(REPORT_INTERVAL));
                String text = elapsed.toSeconds() + " s" + stateOf(step) + ": " + headOf(step);
                if (isTerminal) {
                    line.draw(text);
                } else {
                    progress.println("      " + text);
                }
            }
        });
    }

    private String stateOf(PlanAnswer.Row step) throws InterruptedException {
        try {
            return session.node()
                    .lookUp("SELECT concat(toString(floor(progress * 100)), ' %, ', stage, if(waits_for = '', '', ', ' || replaceRegexpAll(waits_for, '\\\\s', ' ')))"
                            + " FROM system.jobs WHERE status = 'running' AND concat(database, '.', table) = "
                            + SqlText.string(step.object().replace("`", "")))
                    .stream()
                    .findFirst()
                    .map(row -> ", " + TextTable.oneLine(row.getFirst()))
                    .orElse("");
        } catch (ClientFailure e) {
            return ", progress not known";
        }
    }
}
