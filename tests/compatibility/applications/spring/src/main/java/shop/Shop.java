package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports what Spring Cloud has read from Consul. It has no settings of its own: all come from the guide. */
@SpringBootApplication
@RestController
public class Shop {
  private final Environment environment;
  private final DiscoveryClient discovery;

  Shop(Environment environment, DiscoveryClient discovery) {
    this.environment = environment;
    this.discovery = discovery;
  }

  @GetMapping("/greeting")
  String greeting() {
    return environment.getProperty("greeting", "not configured");
  }

  @GetMapping("/instances")
  int instances() {
    return discovery.getInstances("shop").size();
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
