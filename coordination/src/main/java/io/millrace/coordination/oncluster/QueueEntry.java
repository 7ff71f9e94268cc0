package io.millrace.coordination.oncluster;

import io.millrace.coordination.znode.ZnodeName;

/**
 * A statement that a shard has not finished, and the paths of the layout.
 *
 * @param isDue false once only the follow-up work is left
 */
record QueueEntry(String shard, long number, boolean isDue) {

    static final String HEAD = "/cluster/orders";
    static final String LOG = HEAD + "/log";
    static final String QUEUES = HEAD + "/queues";

    private static final String REST = "-rest";

    static QueueEntry parse(String shard, String name) {
        return new QueueEntry(shard, Long.parseLong(name.replace(REST, "")), !name.endsWith(REST));
    }

    static String queuePath(String shard) {
        return QUEUES + "/" + ZnodeName.escape(shard);
    }

    static String orderPath(long number) {
        return LOG + "/" + digits(number);
    }

    static String progressPath(long number, String shard) {
        return orderPath(number) + "/" + ZnodeName.escape(shard);
    }

    private static String digits(long number) {
        return "%010d".formatted(number);
    }

    String path() {
        return queuePath(shard) + "/" + digits(number) + (isDue ? "" : REST);
    }

    QueueEntry rest() {
        return new QueueEntry(shard, number, false);
    }
}
