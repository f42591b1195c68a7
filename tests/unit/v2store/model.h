// A simple, slow model of the v2 store: one map from path to node, one list of all events, and
// rules that scan everything. It restates etcd's documented and observed behaviour.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "server/v2store/command.h"
#include "server/v2store/event.h"
#include "server/v2store/watch.h"

namespace quorate::v2store {

class Model {
 public:
  struct Node {
    std::string value{};
    bool is_directory = false;
    std::uint64_t created = 0;
    std::uint64_t modified = 0;
    Clock::Wall expires{};
    friend bool operator==(const Node&, const Node&) = default;
  };
  struct Happened {
    std::string action;
    std::string key;
    bool is_refresh = false;
    bool was_directory = false;
    std::vector<std::string> gone{};  // the paths of all nodes that were removed
  };

  Model()
      : nodes_{{"/", {.is_directory = true}},
               {"/0", {.is_directory = true}},
               {"/1", {.is_directory = true}}} {}

  // "set /a 5" with the node before and after, or "102 /d"; nothing for expire.
  std::string apply(const Command& command);

  [[nodiscard]] const std::map<std::string, Node>& nodes() const { return nodes_; }
  [[nodiscard]] std::uint64_t index() const { return events_.size(); }
  [[nodiscard]] const Happened& event(std::uint64_t index) const { return events_[index - 1]; }
  // True if the event goes to a watch that was open when it happened (is_told), or to a watch that
  // finds it in the history (is_told_late).
  [[nodiscard]] bool is_told(std::uint64_t index, const WatchRequest& request) const;
  [[nodiscard]] bool is_told_late(std::uint64_t index, const WatchRequest& request) const;

 private:
  std::string way_to(const std::string& key) const;
  std::string write(const Command& command, std::string key);
  std::string change(const Command& command, const std::string& key, const std::string& action);
  std::string remove(const std::string& key, const std::string& action);
  void expire(Clock::Wall time);
  std::string happened(const std::string& action, const std::string& key, const Node& before,
                       const Node& after);

  std::map<std::string, Node> nodes_;
  std::vector<Happened> events_;
};

// Describes an event in the format of Model::apply.
[[nodiscard]] std::string described(const std::string& action, const std::string& key,
                                    std::uint64_t index, const Model::Node& before,
                                    const Model::Node& after);

}  // namespace quorate::v2store
