package io.millrace.backup.format;

import io.millrace.coordination.log.PartFact;

/** @param fact as in the cut, with its id, block numbers and data version, and the place that it had if it was cold */
public record BackupPart(PartFact fact, BackupFile file) {}
