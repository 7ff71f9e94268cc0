/**
 * From a sample of a topic to a pipeline, with a reason for each choice. It asks no broker and changes nothing.
 *
 * <p>{@link io.millrace.pipelines.proposal.PipelineProposer} has the steps: {@code Envelope} finds the rows in the messages,
 * {@code ColumnChooser} gives each field a type, {@code TargetDesign} adds the keys, and {@code PipelineText} writes the statements.
 * For an Iceberg table, {@code LakeColumns} converts what Iceberg cannot hold, and {@code LakeText} writes its statements.
 * {@link io.millrace.pipelines.proposal.DryRun} then takes the sample through that very text.
 */
@NullMarked
package io.millrace.pipelines.proposal;

import org.jspecify.annotations.NullMarked;
