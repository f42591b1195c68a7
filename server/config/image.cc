#include "server/config/image.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/shell_word.h"
#include "server/config/config_error.h"

namespace quorate::config {
namespace {

using Path = std::filesystem::path;

struct FormerDir {
  Path path;
  Path top;  // a volume above this directory, such as /var, is not meant for etcd
};

// etcd's default is NAME.etcd in the working directory. That was / in etcd's older images, as it is
// in ours, and is /var/lib/etcd in the distroless ones. Bitnami's scripts set a data directory.
std::vector<FormerDir> former_dirs(const MemberConfig& member, const Path& working_dir) {
  const bool is_relative = Path{member.data_dir}.is_relative();
  // Not the host's name that --bootstrap-expect fills in: the next container may have another.
  const std::string& machine = member.configured_machine;
  const std::string name = machine.substr(0, machine.rfind(' '));
  const Path relative = Path{is_relative ? member.data_dir : name + ".etcd"}.lexically_normal();
  std::vector<FormerDir> dirs;
  if (working_dir == "/") {
    const Path bitnami = "/opt/bitnami/etcd";
    dirs.push_back({"/" / relative, "/" / *relative.begin()});
    dirs.push_back({"/var/lib/etcd" / relative, "/var/lib/etcd"});
    dirs.push_back({bitnami / relative, bitnami / *relative.begin()});
  } else if (working_dir != member.data_dir) {
    dirs.push_back({working_dir / relative, working_dir});
  }
  if (!is_relative) {
    dirs.push_back({"/bitnami/etcd/data", "/bitnami"});
    dirs.push_back({"/opt/bitnami/etcd/data", "/opt/bitnami/etcd/data"});
  }
  return dirs;
}

struct FoundDirs {
  std::vector<std::string> stores;   // these hold one, or may
  std::vector<std::string> volumes;  // without a store
  std::vector<std::string> strays;   // stores that neither etcd's nor Bitnami's image would use
};

FoundDirs find_former_dirs(const MemberConfig& member, const Container& container) {
  FoundDirs found;
  for (const auto& [path, top] : former_dirs(member, container.working_dir)) {
    const DirFacts facts = container.look_at(path);
    const bool is_volume = facts.mount_point.string().starts_with(top.string());
    // Without a volume, an unreadable directory is one of the image's empty mount points.
    if (!is_volume && facts.store != DirFacts::Store::present) continue;
    (facts.store == DirFacts::Store::none ? found.volumes : found.stores).push_back(path.string());
  }
  if (!member.is_data_dir_preset || !found.stores.empty()) return found;
  // Other vendors' images preset such directories. /default.etcd remains from before a --name.
  for (const char* dir : {"/bitnami/etcd", "/data", "/default.etcd", "/etcd", "/etcd-data",
                          "/var/etcd", "/var/lib/etcd"}) {
    const DirFacts facts = container.look_at(dir);
    if (facts.store != DirFacts::Store::none && facts.mount_point == dir)
      found.strays.emplace_back(dir);
  }
  return found;
}

void refuse_unwritable(const Path& dir, const Container& container,
                       const std::string& more_advice = {}) {
  const DirFacts facts = container.look_at(dir);
  if (facts.access == DirFacts::Access::writable) return;
  if (facts.access == DirFacts::Access::read_only) {
    refuse(dir.string() + " is on a read-only file system. Mount a writable volume there" +
           more_advice);
  }
  // Root gets here if the container has dropped its capabilities. A chown would then lock out the
  // former image's user.
  const bool is_root = container.user.starts_with("0:");
  std::string otherwise = "keep the data in a volume at /var/lib/quorate";
  if (is_root) {
    otherwise = "keep the capabilities CHOWN, DAC_OVERRIDE and FOWNER";
  } else if (facts.mount_point != "/") {
    otherwise = fmt::format("run `chown -R {}` on the volume at {}", container.user,
                            facts.mount_point.string());
  }
  const char* const first =
      is_root ? "Set" : "Run the image tagged `compat` as its default user, root. Or set";
  refuse(
      fmt::format("user {0} may not write to {1}: the owner of {2} is {3}. {4} `user: '{3}'` in "
                  "the compose file or --user={3} in `docker run`, or {5}{6}",
                  container.user, dir.string(), facts.nearest.string(), facts.owner, first,
                  otherwise, more_advice));
}

bool is_within(const Path& path, const Path& dir) {
  return (path / "").string().starts_with((dir / "").string());
}

// The stores that the service may have used before, if a new one is created in `chosen`.
std::vector<std::string> hidden_stores(const Path& chosen, const Path& preset, bool has_script,
                                       const FoundDirs& found, const Container& container) {
  // A script's default may be any path, and a restore or a conversion leaves our format there.
  const bool is_any_path = has_script && is_within(chosen, preset);
  std::vector<std::string> stores =
      container.find_stores(is_any_path ? Container::Stores::all : Container::Stores::of_etcd);
  for (const std::string& store : found.stores) {
    if (std::ranges::count(stores, store) == 0) stores.push_back(store);
  }
  std::erase_if(stores, [&](const Path& store) {
    const bool is_set_aside = store.string().starts_with(chosen.string());  // such as data.old
    const bool is_of_other_member = !has_script && store.parent_path() == chosen.parent_path() &&
                                    store.extension() == ".etcd" && chosen.extension() == ".etcd";
    return is_set_aside || is_of_other_member || is_within(store, preset) ||
           container.look_at(store).access == DirFacts::Access::read_only;
  });
  return stores;
}

// Requires: `chosen` holds no store. `own` is the directory that the settings name.
void check_new_store(const MemberConfig& member, const Path& own, const Path& chosen,
                     const FoundDirs& found, const Container& container, const ImageStart& start,
                     const Log& log) {
  const bool has_script = start.may_expand_preset && is_within(own, start.preset);
  if (!has_script && !(start.is_compat && member.is_data_dir_preset)) return;
  const auto stores = hidden_stores(chosen, start.preset, has_script, found, container);
  if (!stores.empty()) {
    // The script will append the same subdirectory to the new value.
    std::string value = stores.front();
    std::string appended = (own / "").parent_path().string();
    appended.erase(0, start.preset.size());
    if (value.ends_with(appended)) value.resize(value.size() - appended.size());
    refuse(
        fmt::format("a volume holds a store in {0}, but the image's preset for ETCD_DATA_DIR would "
                    "create an empty one in {1}. Set ETCD_DATA_DIR={2} to use {3}. For a new "
                    "store, pass --data-dir={5}{4}",
                    fmt::join(stores, " and in "), chosen.string(), shell_word(value),
                    stores.size() == 1 ? "the existing store" : "the first",
                    has_script ? " and set ETCD_DATA_DIR to the empty string" : "",
                    shell_word(chosen.string())));
  }
  if (chosen == own && !found.volumes.empty()) {
    log.warn("the new store is in the image's preset directory, not in the mounted volume",
             {{"data-dir", chosen.string()},
              {"unused", found.volumes},
              {"advice", "If the start script reads ETCD_DATA_DIR, set that variable."}});
  }
}

}  // namespace

std::string choose_data_dir(const MemberConfig& member, const Container& container,
                            const ImageStart& start, const Log& log) {
  const Path own = (container.working_dir / member.data_dir).lexically_normal();
  const DirFacts::Store own_store = container.look_at(own).store;
  const bool may_change = member.is_data_dir_preset || Path{member.data_dir}.is_relative();
  const FoundDirs found = find_former_dirs(member, container);
  std::vector<std::string> dirs = found.stores.empty() && may_change ? found.volumes : found.stores;
  if (own_store != DirFacts::Store::present && !found.strays.empty()) {
    refuse(fmt::format(
        "the volume at {0} seems to hold a store, but no setting names it. Add "
        "--data-dir={1} to use it, or --data-dir={2} for a new store",
        found.strays.front(), shell_word(found.strays.front()), shell_word(member.data_dir)));
  }
  dirs.insert(dirs.end(), found.strays.begin(), found.strays.end());
  Path chosen = own;
  if (may_change && own_store != DirFacts::Store::present && !dirs.empty()) {
    if (own_store == DirFacts::Store::unknown && member.is_data_dir_preset) dirs.push_back(own);
    if (dirs.size() > 1) {
      refuse(
          fmt::format("the data directory is ambiguous: it could be {}. Name the right one with "
                      "--data-dir (data-dir in a configuration file)",
                      fmt::join(dirs, " or ")));
    }
    chosen = dirs.front();
  }
  if (container.look_at(chosen).store == DirFacts::Store::none) {
    check_new_store(member, own, chosen, found, container, start, log);
  }
  const bool may_be_unrelated = member.is_data_dir_preset && chosen != own && found.stores.empty();
  refuse_unwritable(chosen, container,
                    may_be_unrelated
                        ? ". If that volume is not meant for the store, add --data-dir=" +
                              shell_word(member.data_dir)
                        : "");
  if (!member.wal_dir.empty()) refuse_unwritable(container.working_dir / member.wal_dir, container);
  std::erase_if(dirs, [&](const Path& dir) { return dir / "" == chosen / ""; });
  if (!dirs.empty()) {
    log.warn("another image's data directory is present, but not in use",
             {{"data-dir", chosen.string()},
              {"unused", dirs},
              {"advice", "Name the right directory with --data-dir, and unmount the other."}});
  }
  if (container.look_at(chosen).mount_point == "/") {
    log.warn("the data directory is not in a volume, so it will be deleted with the container",
             {{"data-dir", chosen.string()}});
  }
  if (chosen == own) return member.data_dir;
  log.info("using the former image's data directory", {{"data-dir", chosen.string()}});
  return chosen.string();
}

}  // namespace quorate::config
