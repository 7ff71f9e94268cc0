package io.millrace.server.zkrecovery;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.part.BinaryCodec;

/** What a node answers to a {@link ZkRecoveryCall}. */
sealed interface MemberAnswer permits MemberAnswer.Text, MemberAnswer.Disk, NodeReport, NodeProgress {
    BinaryCodec<MemberAnswer> CODEC = BinaryCodec.of(MemberAnswer.class,
            new StoredAs<>(DiskReport.class, byte[].class, DiskReport::encode, DiskReport::decode)).withVersion(1);

    record Text(String text) implements MemberAnswer {}

    record Disk(DiskReport report) implements MemberAnswer {}
}
