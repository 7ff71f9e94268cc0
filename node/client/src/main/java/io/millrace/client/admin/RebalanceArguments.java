package io.millrace.client.admin;

import io.millrace.api.rpc.proto.RebalanceScope;
import io.millrace.api.rpc.proto.StartRebalanceRequest;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.admin.AdminOptions.TableName;
import io.millrace.values.text.SizeSyntax;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What follows {@code millrace admin rebalance}. */
record RebalanceArguments(Verb verb, List<String> removed, List<String> kept, List<TableName> tables,
        Optional<String> rate,
        boolean isDetached) {
    enum Verb {
        PLAN, START, STOP, STATUS;

        /** For a plan the shards may have to count the rows of large tables. */
        Duration usualTimeout() {
            return this == PLAN ? Duration.ofHours(1) : Duration.ofMinutes(1);
        }

        static Verb of(List<String> arguments) {
            return arguments.isEmpty() ? PLAN : switch (arguments.getFirst()) {
                case "start" -> START;
                case "stop" -> STOP;
                case "status" -> STATUS;
                default -> throw new UsageException(
                        "there is no 'rebalance " + arguments.getFirst() + "'; write " + Command.REBALANCE.usage());
            };
        }
    }

    RebalanceArguments {
        if (verb != Verb.START && (rate.isPresent() || isDetached)) {
            throw new UsageException("--rate and --detach are for 'rebalance start' only");
        }
        if ((verb == Verb.STOP || verb == Verb.STATUS) && !(removed.isEmpty() && kept.isEmpty() && tables.isEmpty())) {
            throw new UsageException("--remove, --keep and --table are for 'rebalance' and 'rebalance start' only");
        }
        var _ = rate.map(RebalanceArguments::bytesPerSecond);
    }

    static long bytesPerSecond(String text) {
        return SizeSyntax.RATE.parse(text)
                .orElseThrow(() -> new UsageException(
                        "--rate takes bytes a second, such as 500K, 100M or 1G, or 0 for no limit; not '" + text + "'"))
                .longValueExact();
    }

    RebalanceScope scope() {
        RebalanceScope.Builder scope = RebalanceScope.newBuilder().addAllRemoveShards(removed).addAllKeepShards(kept);
        tables.forEach(name -> scope.addTablesBuilder().setDatabase(name.database()).setTable(name.table()));
        return scope.build();
    }

    StartRebalanceRequest startRequest() {
        StartRebalanceRequest.Builder request = StartRebalanceRequest.newBuilder().setScope(scope());
        rate.ifPresent(text -> request.setBytesPerSecond(bytesPerSecond(text)));
        return request.build();
    }

    /** The command that starts what these arguments plan. */
    String startCommand() {
        return Stream
                .of(removed.stream().map(shard -> " --remove " + shard), kept.stream().map(shard -> " --keep " + shard),
                        tables.stream().map(table -> " --table " + table))
                .flatMap(options -> options)
                .collect(Collectors.joining("", "millrace admin rebalance start", ""));
    }
}
