#include "ctl/shell/io/descendants.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <sstream>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include "common/fs/descriptor.h"

namespace quorate::ctl {
namespace {

// The file begins with "ID (NAME) STATE PARENT GROUP SESSION". A name may hold any character.
std::optional<Descendant> read_process(int id) {
  std::array<char, 256> bytes{};
  const auto file = Descriptor::open(fmt::format("/proc/{}/stat", id), O_RDONLY);
  const std::string text{bytes.data(), read_all_at(file.get(), 0, bytes).value_or(0)};
  std::istringstream fields{text.substr(text.rfind(')') + 1)};
  Descendant process{.id = id, .proc_id = id};
  char state = 0;
  if (!(fields >> state >> process.parent >> process.group >> process.session)) return std::nullopt;
  const std::size_t name = text.find('(') + 1;
  if (state != 'Z') process.name = text.substr(name, text.rfind(')') - name);
  return process;
}

std::string proc_link(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::read_symlink(path, unknown).string();
}

// A line such as NSpid has one ID for each PID namespace, from that of /proc inwards (proc(5)).
std::vector<int> namespace_ids(int proc_id, const std::string& label) {
  std::ifstream status{fmt::format("/proc/{}/status", proc_id)};
  for (std::string line; std::getline(status, line);) {
    if (!line.starts_with(label)) continue;
    std::istringstream ids{line.substr(label.size())};
    return {std::istream_iterator<int>{ids}, {}};
  }
  return {};
}

// Gives the process the IDs that it has in the `depth`th of its namespaces. False if it is gone.
bool translate_ids(Descendant& process, std::size_t depth) {
  const auto id_of = [&](const std::string& label) {
    const auto ids = namespace_ids(process.proc_id, label);
    return ids.size() < depth ? 0 : ids[depth - 1];
  };
  process.id = id_of("NSpid:");
  process.group = id_of("NSpgid:");
  process.session = id_of("NSsid:");
  return process.id > 0;
}

}  // namespace

std::vector<Descendant> descendants(const std::vector<Descendant>& spared) {
  ::siginfo_t child{};
  const bool has_children = ::waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT) == 0;
  if (!has_children) return {};
  const int self = std::atoi(proc_link("/proc/self").c_str());
  const std::size_t depth = namespace_ids(self, "NSpid:").size();
  if (depth <= 1 && self != ::getpid()) return {};
  std::map<int, std::vector<Descendant>> children;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{"/proc", error}, end; !error && entry != end;
       entry.increment(error)) {
    const int id = std::atoi(entry->path().filename().c_str());
    const auto process = id > 0 ? read_process(id) : std::nullopt;
    if (process) children[process->parent].push_back(*process);
  }
  std::vector<Descendant> found;
  const auto add_children = [&](int proc_id, int id) {
    for (Descendant each : children[proc_id]) {
      each.parent = id;
      if (depth > 1 && !translate_ids(each, depth)) continue;
      if (std::ranges::count(spared, each.id, &Descendant::id) == 0) found.push_back(each);
    }
  };
  add_children(self, ::getpid());
  // NOLINTNEXTLINE(modernize-loop-convert): the list grows
  for (std::size_t i = 0; i < found.size(); ++i) add_children(found[i].proc_id, found[i].id);
  return found;
}

bool shares_descriptor(const Descendant& process, int descriptor) {
  return proc_link(fmt::format("/proc/{}/fd/{}", process.proc_id, descriptor)) ==
         proc_link(fmt::format("/proc/self/fd/{}", descriptor));
}

}  // namespace quorate::ctl
