package io.millrace.client.admin;

import com.google.protobuf.Message;
import io.millrace.api.http.Credentials;
import io.millrace.api.rpc.proto.ArmFailpointRequest;
import io.millrace.api.rpc.proto.DisarmFailpointRequest;
import io.millrace.api.rpc.proto.ListConsumersRequest;
import io.millrace.api.rpc.proto.ListFailpointsRequest;
import io.millrace.api.rpc.proto.ListPartsRequest;
import io.millrace.api.rpc.proto.ListQueueRequest;
import io.millrace.api.rpc.proto.ListReplicasRequest;
import io.millrace.api.rpc.proto.ListTablesRequest;
import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.admin.AdminOptions.TableName;
import io.millrace.client.login.PasswordSource;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** {@code millrace admin}: one run of it, on the caller's thread. */
public final class AdminCli {
    static final int DONE = 0;
    static final int REFUSED = 1;
    static final int UNREACHABLE = 2;
    static final int USAGE = 64;

    private final AdminOptions options;
    private final PrintStream out;
    private final AdminOutput output;
    private final AnswerTables tables;
    private final Pause pause;

    /** Waits between two rounds. */
    @FunctionalInterface
    interface Pause {
        /** @return false to end */
        boolean await(Duration time);
    }

    private AdminCli(AdminOptions options, PrintStream out, PrintStream err, Pause pause) {
        this.pause = pause;
        this.options = options;
        this.out = out;
        this.output = new AdminOutput(options, out, err, isTerminal());
        this.tables = new AnswerTables(out, options.isAll);
    }

    /**
     * Runs a command line.
     *
     * @param args what follows {@code millrace admin}
     * @return the exit status: 0 done; 1 a node refused; 2 a node was not reached; 64 wrong arguments
     */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        return run(args, out, err, AdminCli::sleep);
    }

    static int run(String[] args, PrintStream out, PrintStream err, Pause pause) {
        Optional<String> help = AdminHelp.asked(args);
        if (help.isPresent()) {
            out.print(help.get());
            out.flush();
            return DONE;
        }
        if (args.length == 0) {
            err.print(AdminHelp.general());
            err.flush();
            return USAGE;
        }
        try {
            AdminOptions options = AdminOptions.parse(args);
            return new AdminCli(options, out, err, pause).run();
        } catch (UsageException e) {
            err.println("millrace admin: " + e.getMessage() + ". See 'millrace admin --help'.");
            return USAGE;
        } finally {
            out.flush();
            err.flush();
        }
    }

    private static boolean sleep(Duration time) {
        try {
            Thread.sleep(time);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private int run() {
        try (Nodes nodes = new Nodes(options, authorization(), options.tls().load())) {
            int status = round(nodes);
            if (options.watch().isEmpty()) {
                return status;
            }
            if (status == UNREACHABLE && !options.isAll) {
                // the node was unreachable from the start, so do not watch; one that fails later may come back
                return status;
            }
            while (pause.await(options.watch().get())) {
                if (!options.isJson) {
                    separate();
                }
                status = round(nodes);
            }
            return status;
        }
    }

    private Optional<Supplier<String>> authorization() {
        return options.token()
                .authorization(options.password().isGiven() || !options.user.isEmpty(), System.getenv())
                .or(() -> credentials().map(sent -> sent::toBasic));
    }

    private Optional<Credentials> credentials() {
        String password = options.password().read(options.user, System.getenv(), PasswordSource.terminal());
        return options.user.isEmpty() && password.isEmpty() ? Optional.empty()
                : Optional.of(new Credentials(options.user, password));
    }

    private void separate() {
        if (isTerminal()) {
            out.print("\u001B[H\u001B[2J");
        } else {
            out.println();
        }
        out.println(Figures.time(Instant.now()) + " UTC, every " + options.watch().orElseThrow().toSeconds() + " s");
        out.println();
    }

    private boolean isTerminal() {
        return out.equals(System.out) && PasswordSource.terminal() != null;
    }

    private int round(Nodes nodes) {
        try {
            int status = execute(nodes);
            out.flush();
            return status;
        } catch (AdminCallException e) {
            output.complain(TextTable.oneLine(String.valueOf(e.getMessage())));
            return e.kind().exitStatus;
        }
    }

    private int execute(Nodes nodes) {
        return switch (options.command()) {
            case MEMBERS -> show(nodes.ask(AdminClient::members), tables::members);
            case CONSUMERS -> {
                ListConsumersRequest request = ListConsumersRequest.newBuilder()
                        .setDatabase(database())
                        .setTable(table())
                        .build();
                yield show(nodes.askAdmin(stub -> stub.listConsumers(request)), tables::consumers);
            }
            case TABLES -> {
                ListTablesRequest request = ListTablesRequest.newBuilder()
                        .setDatabase(database())
                        .setTable(table())
                        .build();
                yield show(nodes.askAdmin(stub -> stub.listTables(request)), tables::tables);
            }
            case REPLICAS -> {
                ListReplicasRequest request = ListReplicasRequest.newBuilder()
                        .setDatabase(database())
                        .setTable(table())
                        .build();
                yield show(nodes.askAdmin(stub -> stub.listReplicas(request)), new ReplicaTable(out)::print);
            }
            case PARTS -> {
                ListPartsRequest request = ListPartsRequest.newBuilder()
                        .setDatabase(database())
                        .setTable(table())
                        .setLimit(options.limit)
                        .build();
                yield show(nodes.askAdmin(stub -> stub.listParts(request)), tables::parts);
            }
            case QUEUE -> {
                ListQueueRequest request = ListQueueRequest.newBuilder()
                        .setDatabase(database())
                        .setTable(table())
                        .build();
                yield show(nodes.askAdmin(stub -> stub.listQueue(request)), tables::queue);
            }
            case REBALANCE -> new RebalanceCommand(options, nodes, output).run(pause);
            case BACKUP -> new BackupCommand(options, nodes, output, pause).run();
            case FAILPOINT -> {
                String word = options.arguments().getFirst();
                yield show(nodes.ask(client -> client.failpoints(stub -> switch (word) {
                    case "arm" -> stub.armFailpoint(
                            ArmFailpointRequest.newBuilder().setRule(options.arguments().get(1)).build());
                    case "disarm" -> stub.disarmFailpoint(
                            DisarmFailpointRequest.newBuilder().setName(options.arguments().get(1)).build());
                    default -> stub.listFailpoints(ListFailpointsRequest.getDefaultInstance());
                })), tables::failpoints);
            }
            case RECOVER -> new RecoverCommand(options, nodes.first(), output).run(pause);
            case DRAIN -> new DrainCommand(options, nodes, output).run(pause);
            case PAUSE -> {
                ConsumptionChange change = new ConsumptionChange(options, nodes, out);
                yield show(change.pause(), change::describePaused);
            }
            case RESUME -> {
                ConsumptionChange change = new ConsumptionChange(options, nodes, out);
                yield show(change.resume(), change::describeResumed);
            }
            case SEEK -> {
                ConsumptionChange change = new ConsumptionChange(options, nodes, out);
                yield show(change.seek(), change::describeSeek);
            }
        };
    }

    private <T extends Message> int show(Round<T> round, Consumer<List<T>> asText) {
        if (options.isJson) {
            out.println(Json.document(round, options.isAll, options.watch().isPresent()));
        } else if (!round.answers().isEmpty()) {
            asText.accept(round.answers());
        }
        for (Round.Failure failure : round.failures()) {
            output.complain(failure.node() + ": " + TextTable.oneLine(failure.error()));
        }
        return round.status();
    }

    private String database() {
        return options.table().map(TableName::database).orElse(options.database);
    }

    private String table() {
        return options.table().map(TableName::table).orElse("");
    }
}
