package io.millrace.database.table.outbox;

import io.millrace.coordination.log.TableLog;

/**
 * What ZooKeeper knows about the sending of one outbox. It tells a sender whether a progress that is missing or does not fit puts any of
 * the waiting parts in doubt. All indexes are those of the outbox's log, and -1 stands for none.
 *
 * @param topic          the name and id of the topic that the last transaction went to; empty before the first one, and for a lake
 * @param afterIndex     the progress before that transaction
 * @param upToIndex      no transaction to that topic has had a later part
 * @param mayRepeatUpTo  the parts up to this index may be sent although they may have arrived, because a statement has allowed that
 */
public record SendingNote(String topic, long afterIndex, long upToIndex, long mayRepeatUpTo) {
    public static final SendingNote NONE = new SendingNote("", TableLog.START, TableLog.START, TableLog.START);

    /**
     * Returns the note for a transaction that is about to begin. The upper bound only rises, because a sender that is fenced already may
     * still write its note.
     */
    public SendingNote beforeSending(String toTopic, long progress, long lastIndex) {
        return new SendingNote(toTopic, progress, toTopic.equals(topic) ? Math.max(upToIndex, lastIndex) : lastIndex,
                mayRepeatUpTo);
    }

    public SendingNote allowingRepeatsUpTo(long index) {
        return new SendingNote(topic, afterIndex, upToIndex, Math.max(mayRepeatUpTo, index));
    }

    /** Whether a transaction to this topic may have had the part with this index. A topic that was created again is another one. */
    public boolean covers(String ofTopic, long index) {
        return topic.equals(ofTopic) && index <= upToIndex;
    }

    public boolean allowsRepeatOf(long index) {
        return index <= mayRepeatUpTo;
    }
}
