package io.covey.it.recipe;

import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

// docs/guides/integrate/embedding.md shows this class, and DocumentationTest keeps both equal.
final class CoveyContainer extends GenericContainer<CoveyContainer> {
    CoveyContainer(String image) {
        super(DockerImageName.parse(image));
        withExposedPorts(1883, 8080);
        withEnv("COVEY_AUTH__ALLOW_ANONYMOUS", "true");
        waitingFor(Wait.forHttp("/health/ready").forPort(8080));
    }

    String uri() {
        return "tcp://" + getHost() + ":" + getMappedPort(1883);
    }
}
