// The hosts that offer a service in a DNS domain, by its SRV records (RFC 2782).
#pragma once

#include <string>
#include <vector>

#include "common/result.h"

namespace quorate {

struct ServiceHost {
  unsigned priority = 0;
  unsigned weight = 0;
  unsigned port = 0;
  std::string name;  // without the dot at its end
};

// The records of `service`, such as "_etcd-client._tcp.example.com", in the order in which to try
// the hosts. Takes as long as the resolver of the system takes, which may be half a minute.
Result<std::vector<ServiceHost>> look_up_service(const std::string& service);

}  // namespace quorate
