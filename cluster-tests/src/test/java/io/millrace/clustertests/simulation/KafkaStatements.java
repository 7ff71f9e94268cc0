package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.Call;
import java.util.List;

/** The seeks, dead letters and output topics of a world of statements. */
record KafkaStatements(World world, StatementClient client, WorldTables tables, StatementLoad load,
        DefinitionStatements definitions, Dice dice) {

    private static final String SECOND_INPUT = "second_queue";

    void seek() {
        tables.any(table -> table.kind == WorldTable.Kind.INPUT && !table.isTaken).ifPresent(input -> {
            int partition = dice.between(0, load.partitionCount() - 1);
            long offset = Math.max(0, load.endOffset(partition) - dice.between(0, 5));
            var _ = tables.change(input::equals, _ -> tables.history.sought(input.name, partition, offset,
                    client.once(StatementKind.SEEK, client.anyNode(), "SYSTEM SEEK " + input.sqlName + " TOPIC '"
                            + JobWork.TOPIC + "' PARTITION " + partition + " TO OFFSET " + offset)));
        });
    }

    /**
     * A second Kafka table with a view that fails on some messages. If there is one, a new one takes its place. That has the same names
     * and a new group, so it reads the topic again.
     */
    void createPipeline() {
        if (tables.live(table -> table.sqlName.equals(SECOND_INPUT)).isEmpty()) {
            addPipeline();
            return;
        }
        var _ = tables.change(table -> table.hasDeadLetters && tables.isLeaf(table) && !table.source.isTaken, table -> {
            WorldTable input = table.source;
            input.isTaken = true;
            tables.drop(table);
            tables.drop(input);
            addPipeline();
        });
    }

    private void addPipeline() {
        WorldTable input = tables.add(tables.newName("queue"), SECOND_INPUT, WorldTable.Kind.INPUT, null);
        tables.createInput(input, input.name);
        WorldTable table = tables.addMergeTree(input, "");
        table.viewName = SECOND_INPUT + "_mv";
        table.hasDeadLetters = true;
        tables.createView(table);
        table.view.failsOn(WorldTable::becomesDeadLetter);
        List.of(input, table).forEach(tables::release);
        world.counts().succeeded(StatementKind.CREATE_PIPELINE);
    }

    /** Mostly it corrects the view first. Returns whether the replay has succeeded. */
    boolean replay(WorldTable table) {
        if (table.view.version() == 1 && (!world.isChaos() || !dice.oneIn(4))) {
            definitions.modifyQuery(table);
        }
        Call call = client.once(StatementKind.REPLAY_DEAD_LETTERS, client.anyNode(),
                "SYSTEM REPLAY DEAD LETTERS ON CLUSTER default " + SECOND_INPUT);
        tables.history.replayed(table.source.name, call);
        return call.isOk();
    }

    void createOutput() {
        tables.any(source -> source.takesViews).filter(_ -> !tables.isFull()).ifPresent(source -> {
            String name = tables.newName("out");
            WorldTable table = tables.add(name, name, WorldTable.Kind.OUTPUT, source);
            tables.history.addOutputTopic(name);
            var _ = tables.createTable(name, " (id UInt64, n UInt64) ENGINE = Kafka('broker:1', '" + name
                    + "', 'unused', 'CSV') SETTINGS kafka_view_delivery = 'exactly_once'");
            table.isReadable = true;
            tables.createView(table);
            tables.release(table);
            world.counts().succeeded(StatementKind.CREATE_OUTPUT);
        });
    }

    void flush(WorldTable table) {
        var _ = client.ask(StatementKind.FLUSH_OUTBOX, client.anyNode(),
                "SYSTEM FLUSH OUTBOX" + tables.onCluster() + " " + table.name);
    }

    /** However the table is dropped, its topic must get every row that the view has got. The topic is still judged in the end. */
    void dropOutput(WorldTable table) {
        if (dice.oneIn(2) && world.isChaos() && !world.plan().faults().isEmpty()) {
            world.fired(FaultKind.KAFKA_BROKER_AWAY);
            world.kafka().brokerAway(dice.between(4_000, 14_000) * 1_000_000L);
            client.pause(700, 1_500);
        }
        if (dice.oneIn(2)) {
            tables.dropView(table);
        }
        if (dice.oneIn(2)) {
            tables.closedCount++;
            var _ = definitions.detach(StatementKind.DETACH_TABLE, table.name);
            if (!client.once(StatementKind.DROP_OUTPUT, client.anyNode(), "DROP TABLE " + table.name).isOk()
                    && StatementClient.entry(client.currentCatalog(client::anyNode), table.name).isPresent()) {
                var _ = definitions.attach(StatementKind.ATTACH_TABLE, table.name);
            }
            tables.closedCount--;
        }
        var _ = client.once(StatementKind.DROP_OUTPUT, client.anyNode(), "DROP TABLE IF EXISTS " + table.name);
        tables.dropView(table);
        var _ = tables.drop(StatementKind.DROP_OUTPUT, table.name, true);
    }
}
