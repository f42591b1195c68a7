#include "tests/unit/v2store/model.h"

#include <algorithm>

namespace quorate::v2store {
namespace {

// All paths above, and the path itself: "/a/b" gives "/a" and "/a/b".
std::vector<std::string> prefixes(const std::string& key) {
  std::vector<std::string> out;
  for (std::size_t end = key.find('/', 1);; end = key.find('/', end + 1)) {
    if (key != "/") out.push_back(key.substr(0, end));
    if (end == std::string::npos) return out;
  }
}

bool is_below(const std::string& key, const std::string& top) {
  return key.starts_with(top == "/" ? top : top + '/') && key != top;
}

std::string text_of(const Model::Node& node) {
  return (node.is_directory ? "dir" : "'" + node.value + "'") + '@' + std::to_string(node.created) +
         '-' + std::to_string(node.modified) + '~' +
         std::to_string(node.expires.time_since_epoch().count());
}

std::string mismatch(const Command& command, const Model::Node& node) {
  std::vector<std::string> parts;
  if (!command.previous_value.empty() && command.previous_value != node.value) {
    parts.push_back('[' + command.previous_value + " != " + node.value + ']');
  }
  const std::uint64_t index = command.previous_index.value();
  if (index != 0 && index != node.modified) {
    parts.push_back('[' + std::to_string(index) + " != " + std::to_string(node.modified) + ']');
  }
  if (parts.empty()) return "";
  return "101 " + parts.front() + (parts.size() == 2 ? ' ' + parts.back() : "");
}

}  // namespace

std::string described(const std::string& action, const std::string& key, std::uint64_t index,
                      const Model::Node& before, const Model::Node& after) {
  return action + ' ' + key + ' ' + std::to_string(index) + ": " + text_of(before) + " -> " +
         text_of(after);
}

// Returns the error if the path does not lead to a node, else an empty string.
std::string Model::way_to(const std::string& key) const {
  std::string last = "/";
  for (const std::string& each : prefixes(key)) {
    if (!nodes_.at(last).is_directory) return "104 " + last;
    if (!nodes_.contains(each)) return "100 " + each;
    last = each;
  }
  return "";
}

std::string Model::apply(const Command& command) {
  std::string key = command.key;
  if (command.operation == Operation::expire) {
    expire(command.time);
    return "";
  }
  if (command.operation == Operation::get) {
    const std::string problem = way_to(key);
    return problem.empty() ? described("get", key, index(), {}, nodes_.at(key)) : problem;
  }
  if (command.operation == Operation::create_in_order) {
    const std::string number = std::to_string(index() + 1);
    key += '/' + std::string(20 - number.size(), '0') + number;
  }
  return write(command, key);
}

std::string Model::write(const Command& command, std::string key) {
  const std::string problem = way_to(key);
  const bool is_root = key == "/1";
  const bool exists = problem.empty();
  switch (command.operation) {
    case Operation::set:
      if (problem.starts_with("104") || (!exists && command.is_refresh)) return problem;
      if (is_root) return "107 /";
      if (exists && nodes_.at(key).is_directory) return "102 " + key;
      return change(command, key, "set");
    case Operation::create:
    case Operation::create_in_order:
      if (is_root) return "107 /";
      if (exists) return "105 " + key;
      if (problem.starts_with("104")) return problem;
      return change(command, key, "create");
    case Operation::update:
      if (is_root) return "107 /";
      if (!exists) return problem;
      if (nodes_.at(key).is_directory && !command.value.empty()) return "102 " + key;
      return change(command, key, "update");
    case Operation::compare_and_swap:
      if (is_root) return "107 /";
      if (!exists) return problem;
      if (nodes_.at(key).is_directory) return "102 " + key;
      if (const auto cause = mismatch(command, nodes_.at(key)); !cause.empty()) return cause;
      return change(command, key, "compareAndSwap");
    case Operation::compare_and_delete:
      if (!exists) return problem;
      if (nodes_.at(key).is_directory) return "102 " + key;
      if (const auto cause = mismatch(command, nodes_.at(key)); !cause.empty()) return cause;
      return remove(key, "compareAndDelete");
    default:
      break;
  }
  if (is_root) return "107 /";
  if (!exists) return problem;
  const bool is_empty =
      std::ranges::none_of(nodes_, [&](const auto& each) { return is_below(each.first, key); });
  if (nodes_.at(key).is_directory && !command.is_recursive) {
    if (!command.is_directory) return "102 " + key;
    if (!is_empty) return "108 " + key;
  }
  return remove(key, "delete");
}

std::string Model::change(const Command& command, const std::string& key,
                          const std::string& action) {
  const std::uint64_t next = index() + 1;
  const bool is_new = action == "set" || action == "create";
  for (const std::string& each : prefixes(key)) {
    nodes_.try_emplace(each, Node{.is_directory = true, .created = next, .modified = next});
  }
  Node& node = nodes_.at(key);
  const Node before = node.created == next ? Node{} : node;
  if (is_new) node = {.is_directory = command.is_directory, .created = next};
  node.expires = command.expires;
  Node after = node;
  after.modified = next;
  if (!node.is_directory) {
    const bool keeps_value = command.is_refresh && action != "create";
    after.value = keeps_value ? before.value : std::string{command.value.view()};
  }
  // A directory that is updated shows the new index without keeping it.
  if (is_new || !node.is_directory) node = after;
  const std::string text = happened(action, key, before, after);
  events_.back().is_refresh = command.is_refresh && action != "create";
  return text;
}

std::string Model::remove(const std::string& key, const std::string& action) {
  const Node before = nodes_.at(key);
  Node after{.is_directory = before.is_directory, .created = before.created};
  after.modified = index() + 1;
  std::string text = happened(action, key, before, after);
  std::erase_if(nodes_, [&](const auto& each) {
    const bool is_gone = each.first == key || is_below(each.first, key);
    if (is_gone) events_.back().gone.push_back(each.first);
    return is_gone;
  });
  return text;
}

void Model::expire(Clock::Wall time) {
  while (true) {
    const std::string* first = nullptr;
    for (const auto& [key, node] : nodes_) {
      if (node.expires == Clock::Wall{} || node.expires > time) continue;
      if (first == nullptr || node.expires < nodes_.at(*first).expires) first = &key;
    }
    if (first == nullptr) return;
    (void)remove(std::string{*first}, "expire");
  }
}

std::string Model::happened(const std::string& action, const std::string& key, const Node& before,
                            const Node& after) {
  events_.push_back({.action = action, .key = key, .was_directory = before.is_directory});
  return described(action, key, index(), before, after);
}

bool Model::is_told(std::uint64_t index, const WatchRequest& request) const {
  const Happened& event = events_[index - 1];
  if (event.is_refresh) return false;
  if (event.key == request.key) return true;
  if (std::ranges::count(event.gone, request.key) > 0) return true;
  if (!request.is_recursive || !is_below(event.key, request.key)) return false;
  return event.key.find("/_", request.key.size()) == std::string::npos;
}

bool Model::is_told_late(std::uint64_t index, const WatchRequest& request) const {
  const Happened& event = events_[index - 1];
  if (event.is_refresh) return false;
  if (event.key == request.key) return true;
  if (request.is_recursive && is_below(event.key, request.key)) return true;
  const bool is_removal = event.action == "delete" || event.action == "expire";
  return is_removal && event.was_directory && request.key.starts_with(event.key);
}

}  // namespace quorate::v2store
