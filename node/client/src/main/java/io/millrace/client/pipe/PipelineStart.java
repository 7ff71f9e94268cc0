package io.millrace.client.pipe;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the statements of a proposal, and waits for its first rows. It reports on standard error, beside the script. */
record PipelineStart(ProposalScript proposal, NodeSession node, PrintStream progress) {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    void run(Duration maxWait) throws ClientFailure, InterruptedException {
        boolean expectsRows = !proposal.note("accepted").equals("0");
        if (!expectsRows && !proposal.of("rejected").isEmpty()) {
            throw new ClientFailure(
                    "Nothing was created, since the dry run gave no rows. Correct --format or --structure.");
        }
        create();
        if (expectsRows && maxWait.isPositive()) {
            if (proposal.findStatement("database").isPresent()) {
                MirrorArrival arrival = new MirrorArrival(proposal.note("target"),
                        Integer.parseInt(proposal.note("accepted")), node, progress);
                arrival.await(maxWait);
                if (proposal.of("note").stream().anyMatch(note -> note.name().equals("lakes"))) {
                    arrival.awaitLake(maxWait);
                }
            } else {
                awaitRows(maxWait);
            }
        }
        progress.println("\nTry:      millrace sql " + Stream
                .concat(Stream.of(proposal.note("query")), node.connectionWords().stream())
                .map(word -> word.matches("[\\w=/.:-]+") ? word : shellWord(TextTable.printableSql(word)))
                .collect(Collectors.joining(" ")));
        progress.println("Console:  " + node.url() + "/ui");
    }

    /** In quotes that keep a shell from running what a field's name may hold. */
    static String shellWord(String text) {
        if (text.contains("'") && text.matches("[\\w ,.=']+")) {
            return '"' + text + '"';
        }
        return "'" + text.replace("'", "'\\''") + "'";
    }

    private void create() throws ClientFailure, InterruptedException {
        List<String> created = new ArrayList<>();
        progress.println();
        for (ProposalScript.Row statement : proposal.of("statement")) {
            try {
                node.rows(statement.value());
            } catch (ClientFailure e) {
                throw created.isEmpty() ? e
                        : new ClientFailure(
                                e.getMessage()
                                        + "\nThe pipeline is incomplete. To finish it, mend the cause and run the other statements above."
                                        + " To begin again, also with another --group or --table, "
                                        + removal(created),
                                e);
            }
            created.add(TextTable.printableSql(SqlText.name(nameOf(statement))));
            progress.println("Created " + created.getLast());
            node.takeNotices().forEach(notice -> progress.println("Notice: " + TextTable.oneLine(notice)));
        }
    }

    /** A lake is created first, and can be dropped only when its view is gone. */
    private String removal(List<String> created) {
        if (proposal.findStatement("lake_collection").isPresent()) {
            return "remove its collection first: DROP NAMED COLLECTION " + created.getFirst();
        }
        boolean isLakeApart = proposal.findStatement("lake").isPresent() && created.size() > 1;
        return "remove its tables first: DROP TABLE "
                + String.join(", ", created.subList(isLakeApart ? 1 : 0, created.size()).reversed())
                + (isLakeApart ? "; DROP TABLE " + created.getFirst() : "");
    }

    private static QualifiedName nameOf(ProposalScript.Row statement) {
        return switch (SqlParser.parse(statement.value()).statement()) {
            case DdlStatement.CreateDatabase database -> QualifiedName.of(database.name());
            case DdlStatement.CreateNamedCollection collection -> QualifiedName.of(collection.name());
            case DdlStatement.CreateTable table -> table.name();
            case DdlStatement.CreateMaterializedView view -> view.name();
            default -> throw new IllegalStateException("the statement '" + statement.name() + "' creates nothing");
        };
    }

    private void awaitRows(Duration maxWait) throws ClientFailure, InterruptedException {
        progress.println("Waiting for the first rows. Ctrl-C leaves the pipeline running.");
        long startNs = System.nanoTime();
        Optional<ProposalScript.Row> lake = proposal.findStatement("lake");
        if (proposal.findStatement("table").isPresent()) {
            await(this::rowsInTable, startNs, maxWait);
        }
        if (lake.isPresent()) {
            Optional<LakeArrival> arrival = LakeArrival.of(nameOf(lake.get()), node, progress);
            if (arrival.isPresent()) {
                await(arrival.get()::look, startNs, maxWait);
            }
        }
    }

    private Arrival rowsInTable() throws ClientFailure, InterruptedException {
        long rowCount = node.rows("SELECT count() AS n FROM " + proposal.note("target") + " SETTINGS final = 0")
                .getFirst()
                .path("n")
                .asLong();
        return rowCount == 0 ? new Arrival.NotRead() : new Arrival.Done(rowCount + " rows have arrived");
    }

    private void await(Arrival.Watch watch, long startNs, Duration maxWait)
            throws ClientFailure, InterruptedException {
        Duration nextReport = Duration.ofNanos(System.nanoTime() - startNs).plus(REPORT_INTERVAL);
        while (true) {
            Arrival arrival = watch.look();
            Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
            if (arrival instanceof Arrival.Done(String what)) {
                progress.printf(Locale.ROOT, "%s after %.1f s.%n", what, waited.toMillis() / 1000.0);
                return;
            }
            if (waited.compareTo(maxWait) >= 0) {
                throw new ClientFailure(
                        "The pipeline is created, but no row has arrived within " + maxWait.toSeconds() + " s."
                                + cause(arrival) + " Run millrace doctor to see why.");
            }
            if (waited.compareTo(nextReport) >= 0) {
                progress.println("No rows after " + waited.toSeconds() + " s." + cause(arrival));
                nextReport = waited.plus(REPORT_INTERVAL);
            }
            Thread.sleep(PAUSE);
        }
    }

    private String cause(Arrival arrival) throws InterruptedException {
        return arrival instanceof Arrival.Held(String why) ? " " + TextTable.oneLine(why) : consumers();
    }

    /** What the node's consumer is doing, as a further sentence. */
    private String consumers() throws InterruptedException {
        QualifiedName queue = nameOf(proposal.findStatement("queue").orElseThrow());
        try {
            List<JsonNode> states = node.rows("SELECT state, state_reason FROM system.kafka_consumers WHERE database = "
                    + SqlText.string(String.valueOf(queue.database())) + " AND table = "
                    + SqlText.string(queue.name()));
            return states.stream().findFirst().map(state -> {
                String reason = state.path("state_reason").asText();
                return TextTable.oneLine(" The consumer is " + state.path("state").asText()
                        + (reason.isEmpty() ? "" : ": " + reason) + ".");
            }).orElse("");
        } catch (ClientFailure e) {
            return " The consumer's state is not known: " + TextTable.oneLine(String.valueOf(e.getMessage()));
        }
    }
}
