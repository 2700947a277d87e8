cs_library(cs_kafka
  SOURCES acl.c admin.c alarm.c check.c cluster.c common.c consumer.c drained.c liveness.c lost.c member.c producer.c
          permissions.c read_range.c recover.c sasl.c settings.c tls.c
  DEPS cs_base
  PACKAGES PkgConfig::RDKAFKA PkgConfig::CRYPTO Threads::Threads)
