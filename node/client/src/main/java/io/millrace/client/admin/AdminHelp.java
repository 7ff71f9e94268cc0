package io.millrace.client.admin;

import io.millrace.api.terminal.Arguments;
import java.util.Arrays;
import java.util.Optional;

/** What {@code --help} prints. */
final class AdminHelp {
    private AdminHelp() {}

    /** The text to print, if the arguments ask for one. */
    static Optional<String> asked(String... args) {
        boolean isAsked = args.length > 0 && args[0].equals("help")
                || Arguments.asksForHelp(args);
        if (!isAsked) {
            return Optional.empty();
        }
        return Optional.of(Arrays.stream(args)
                .flatMap(arg -> Arrays.stream(Command.values()).filter(command -> command.word().equals(arg)))
                .findFirst()
                .map(command -> "Usage: " + command.usage() + "\n\n" + of(command) + "\n" + options())
                .orElseGet(AdminHelp::general));
    }

    static String general() {
        return GENERAL + "\n" + options();
    }

    private static String options() {
        return "Options:\n" + Arguments.help(AdminOptions.spec()).getHelp().optionList() + "\n" + OUTPUT;
    }

    private static final String GENERAL = """
            Usage: millrace admin COMMAND [ARGUMENTS] [OPTIONS]

            Inspects running nodes and controls their Kafka consumers, over the admin RPC.

              members                                  cluster nodes and their addresses
              consumers [TABLE]                        Kafka consumers: topic partitions, offsets, lag, errors
              pause TABLE [TOPIC PARTITION]            stop fetching
              resume TABLE [TOPIC PARTITION]           resume fetching
              seek TABLE [TOPIC PARTITION] POSITION    continue at an offset, a time, earliest or latest
              tables [TABLE]                           tables and views, rows, parts and bytes
              replicas TABLE                           how far each replica is, and whether they agree
              parts TABLE                              the parts of a table on this node
              queue [TABLE]                            parts that are still to be fetched
              rebalance [start|stop|status]            spread rows over the shards, or empty a shard
              backup create|restore|list|…             make, restore, verify and delete backups
              drain [--undo]                           hand a node's work to the others before it is stopped
              recover [--apply]                        rebuild a lost ZooKeeper from the nodes' disks, or move to another one
              failpoint list|arm|disarm                for tests: halt, hold or fail a node at an exact place

            A node answers for itself; --all asks every member and puts the node before each line.
            TABLE is NAME in database 'default', or DATABASE.NAME, or `DATABASE`.`NAME` for special characters.

              millrace admin members
              millrace admin consumers --all --watch 2
              millrace admin pause default.github_queue --all

            Users, passwords and grants are the same as for SQL. A user with a readonly profile can only read.

              MILLRACE_PASSWORD=... millrace admin members --user operator

            'millrace admin COMMAND --help' shows details.
            """;

    private static final String OUTPUT = """
            JSON is the proto3 mapping of millrace/admin/v1/admin.proto, so 64-bit numbers are strings. With --all it is
            {"answers": [...], "failures": [{"node", "address", "error"}]}.

            Exit status: 0 done; 1 a node refused; 2 a node was not reached; 64 wrong arguments.
            """;

    private static String of(Command command) {
        return switch (command) {
            case MEMBERS -> """
                    The nodes of the cluster as the asked node sees them in ZooKeeper, itself marked by *. A node that died is
                    listed until its session ends. The column rpc says where to ask each one.

                      millrace admin members
                      millrace admin members --host 10.0.0.7 --port 9100
                      millrace admin members --json | jq -r '.members[].addresses.rpc'
                    """;
            case CONSUMERS -> """
                    The Kafka consumers of the asked node, with one line for each topic partition they have:
                      committed   the next offset of the ledger; everything below is in the tables
                      position    the next offset to read, ahead of committed by what is in flight
                      end, lag    the topic partition's end, and what is between it and committed
                      epoch       how often the topic partition changed its owner
                    Below: message counters (consumed = inserted + filtered + skipped + dead letters + gap), and
                    the consumers' latest errors.

                      millrace admin consumers --all
                      millrace admin consumers default.github_queue --all --watch 2
                      millrace admin consumers --json | jq '[.consumers[].assignments[].lag | tonumber] | add'
                    """;
            case PAUSE -> """
                    Stops fetching from Kafka, of a whole table or of one topic partition. What was read is still committed, and
                    the consumers stay in the group, so that no partition moves. It applies to the asked node until 'resume' or
                    until the node restarts; with --all on every member, which is what you want for a cluster.

                      millrace admin pause default.github_queue --all
                      millrace admin pause default.github_queue github 3 --all
                    """;
            case RESUME -> """
                    Undoes 'pause' of the same scope: a topic partition that was paused individually stays paused until it is resumed
                    individually.

                      millrace admin resume default.github_queue --all
                      millrace admin resume default.github_queue github 3 --all
                    """;
            case SEEK -> """
                    Sets the next offset to consume, for a table or one topic partition. If you seek forward, the skipped messages
                    are recorded as a gap and are missing in the tables. If you seek back, messages are inserted ONCE MORE. Any node
                    can do it. A time is in UTC unless it ends with an offset such as +02:00.

                      millrace admin seek default.github_queue github 3 120000
                      millrace admin seek default.github_queue '2026-01-31 12:00:00'
                      millrace admin seek default.github_queue latest
                    """;
            case TABLES -> """
                    Tables and views, detached ones included, with rows, parts and bytes as queries on the asked node see them.

                      millrace admin tables
                      millrace admin tables --database default
                      millrace admin tables default.github --all
                    """;
            case REPLICAS -> """
                    The replicas of a table: the log index of the last entry each has applied, the end of the log, and a hash of
                    the part set. Two replicas with different hashes at the same index are an ALARM, shown below. Queue, phase
                    and errors are known only to each replica's own node, so ask --all.

                      millrace admin replicas default.github --all
                      millrace admin replicas default.github --all --json
                    """;
            case PARTS -> """
                    The parts of a table on the asked node, by table partition and block number: PARTITION_MIN_MAX_LEVEL.
                      state       local: bytes are here; known: the log names it, bytes are elsewhere; prepared: not committed
                      content     checksum of the rows, the same wherever the part is built
                      file        checksum of the file; replicas hold the same file
                      sources     the offsets it was made of, the last not included
                    Checksums are shortened here and whole with --json. --limit N shows N parts instead of 100, up to 10000.

                      millrace admin parts default.github --limit 20
                      millrace admin parts default.github --all --json | jq -r '.answers[].parts[].fileChecksum'
                    """;
            case QUEUE -> """
                    Parts that the log names and that are not on the asked node yet, oldest first, with tries and the last error.
                    An empty queue on every member means that all replicas hold all parts.

                      millrace admin queue --all
                      millrace admin queue default.github --watch 1
                    """;
            case REBALANCE -> """
                    Moves rows between shards until each has its share, while ingestion and queries go on. Run it after you have
                    started nodes with a new shard, or to empty a shard that is to go. Any node answers for the whole cluster.
                      (nothing)        shows what would move, and changes nothing; or the progress, if a rebalance is running
                      start            starts or resumes it, and shows its progress; Ctrl-C ends only the command
                      stop             stops it within seconds; what has moved stays moved
                      status           the running rebalance, or how the last one ended

                      --remove SHARD   empty this shard, then take it out of the cluster; may be repeated
                      --keep SHARD     undo --remove; may be repeated
                      --table TABLE    move only this table; may be repeated
                      --rate SIZE      bytes a second, such as 20M; 0 for no limit (100M); also changes a running rebalance
                      --detach         do not wait for the end

                    A table that cannot move is named, with the statements that put it right, and the other tables move. The exit
                    status is then 1.

                      millrace admin rebalance
                      millrace admin rebalance start --rate 20M
                      millrace admin rebalance start --remove 03
                      millrace admin rebalance status --json | jq -r .state
                    """;
            case RECOVER -> RecoverCommand.HELP;
            case BACKUP -> BackupLines.HELP;
            case DRAIN -> """
                    Hands the work of the asked node to the others, and says when it is safe to stop it. The node turns unready,
                    its consumers commit and leave their groups, it gives up its leases, statements end, and another replica
                    copies the parts that only this one has. It stays drained until --undo or its restart.
                      --undo                 put the node back to work
                      --timeout SECONDS      how long to wait in all (300); the drain itself goes on
                      --data-directory DIR   drain the node of this machine that runs on DIR; needs no address or password

                    Exit status 3: the time was up. 4: drained, but its shard has no other replica at work.

                      millrace admin drain --host node2 && ssh node2 systemctl stop millrace
                      millrace admin drain --undo --host node2
                    """;
            case FAILPOINT -> """
                    For tests of the distribution: halts, holds or fails a node at an exact place of a protocol. Only for nodes whose
                    configuration says test.failpoints: true. RULE is NAME=ACTION[@WHEN]:
                      ACTION   halt, error, or pause:MS
                      WHEN     a number: only that time from now, from 1 (1); every; or PROBABILITY/SEED

                      millrace admin failpoint list
                      millrace admin failpoint arm commit.3.after=halt
                      millrace admin failpoint arm follow.3.before=pause:5000@every
                      millrace admin failpoint disarm follow.3.before
                    """;
        };
    }
}
