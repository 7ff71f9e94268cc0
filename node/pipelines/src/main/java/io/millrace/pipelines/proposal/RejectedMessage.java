package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.KeptMessage;

/** A message of a sample that gave no rows, and why. */
public record RejectedMessage(KeptMessage message, String error) {}
