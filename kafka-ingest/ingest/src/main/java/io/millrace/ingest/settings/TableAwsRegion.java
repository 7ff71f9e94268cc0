package io.millrace.ingest.settings;

import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.regions.Region;
import software.amazon.msk.auth.iam.internals.region.ConfigurableRegionProvider;

/** Gives {@code kafka_aws_region} to Amazon's library, which makes this class by name and asks it if a broker's host names no region. */
public final class TableAwsRegion implements ConfigurableRegionProvider {
    private final Region region;

    public TableAwsRegion(Map<String, String> parameters) {
        this.region = Region.of(Objects.requireNonNull(parameters.get("region")));
    }

    @Override
    public Region getRegion(String host) {
        return region;
    }

    @Override
    public Region getRegion() {
        return region;
    }
}
