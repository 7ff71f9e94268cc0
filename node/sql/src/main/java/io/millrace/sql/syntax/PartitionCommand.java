package io.millrace.sql.syntax;

import io.millrace.sql.syntax.DdlStatement.PartitionChoice;

/** A command of ALTER TABLE that moves or copies whole parts. Immutable. */
public sealed interface PartitionCommand {
    /** The parts that a command takes. */
    sealed interface Parts {}

    record NamedPart(String name) implements Parts {}

    record InPartition(PartitionChoice partition) implements Parts {}

    record Detach(Parts parts) implements PartitionCommand {}

    record Attach(Parts parts) implements PartitionCommand {}

    record DropDetached(Parts parts) implements PartitionCommand {}

    record AttachFrom(PartitionChoice partition, QualifiedName source) implements PartitionCommand {}

    record ReplaceFrom(PartitionChoice partition, QualifiedName source) implements PartitionCommand {}

    record MoveTo(PartitionChoice partition, QualifiedName target) implements PartitionCommand {}

    record MoveToStorage(Parts parts, boolean isVolume, String name) implements PartitionCommand {}

    /** @param name empty: the backup gets a number */
    record Freeze(PartitionChoice partition, String name) implements PartitionCommand {}

    record Unfreeze(PartitionChoice partition, String name) implements PartitionCommand {}
}
