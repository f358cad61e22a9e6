package io.covey.grid;

import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.instance.impl.HazelcastManagedContext;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.CodebaseClusterVersionAware;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.partition.strategy.DefaultPartitioningStrategy;
import com.hazelcast.spi.properties.ClusterProperty;

/**
 * Builds a member's serialization service as {@code DefaultNodeExtension} does, but with a {@link ClassAllowList} and
 * without reflective Compact serialization. {@code Config.setClassLoader} would also restrict the context class loader
 * of Hazelcast's threads, which run Covey's code.
 */
final class RestrictedSerialization {
    private RestrictedSerialization() {}

    /** @param compatibility whether the service is the one for packets in the format of Hazelcast 3 */
    static InternalSerializationService create(Node node, ClassAllowList allowed, boolean compatibility) {
        SerializationConfig config = node.getConfig().getSerializationConfig();
        config.getCompactSerializationConfig()
                .setZeroConfigFilter(new JavaSerializationFilterConfig()
                        .setDefaultsDisabled(true)
                        .setWhitelist(new ClassFilter()));
        return new DefaultSerializationServiceBuilder()
                .setClassLoader(allowed)
                .setConfig(config)
                .setManagedContext(new HazelcastManagedContext(
                        node.hazelcastInstance, node.getConfig().getManagedContext()))
                .setPartitioningStrategy(new DefaultPartitioningStrategy())
                .setHazelcastInstance(node.hazelcastInstance)
                .setVersion((byte) node.getProperties().getInteger(ClusterProperty.SERIALIZATION_VERSION))
                .setSchemaService(node.getSchemaService())
                .setNotActiveExceptionSupplier(HazelcastInstanceNotActiveException::new)
                .setVersionedSerializationEnabled(true)
                .setClusterVersionAware(new CodebaseClusterVersionAware())
                .isCompatibility(compatibility)
                .setProperties(node.getProperties())
                .build();
    }
}
