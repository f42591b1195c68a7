#include "ctl/transfer/source_files.h"

#include <algorithm>
#include <cerrno>
#include <deque>
#include <filesystem>
#include <fstream>
#include <ranges>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "common/text/shown.h"
#include "ctl/transfer/read/events.h"

namespace quorate::ctl::transfer {
namespace {

using Path = std::filesystem::path;
using Inode = std::pair<dev_t, ino_t>;

// What a name counts towards the budget, so that links cannot repeat empty files without end.
constexpr std::uint64_t kDirectoryEntryBytes = 1024;

Error unreadable_path(const Path& path, int number) {
  return {Code::unknown, fmt::format("cannot read {}: {}", shown(path.string()), go_errno(number))};
}

Error unfit_path(const Path& path, std::string_view why) {
  return {Code::invalid_argument, fmt::format("{} {}", shown(path.string()), why)};
}

SourceFile source_file(std::string name, const struct stat& facts) {
  return {std::move(name), static_cast<std::uint64_t>(facts.st_size), facts.st_ino,
          facts.st_mtim.tv_sec % 1'000'000'000 * 1'000'000'000 + facts.st_mtim.tv_nsec};
}

// True if the nearest .gitmodules above the directory has a line `path = ...` that names it.
bool is_submodule(const Path& directory) {
  std::error_code error;
  const Path real = std::filesystem::canonical(directory, error);
  for (Path above = real; above.has_relative_path();) {
    above = above.parent_path();
    std::ifstream modules{above / ".gitmodules"};
    if (!modules) continue;
    const auto bare = [](std::string text) {
      std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '"'; });
      return text;
    };
    const std::string wanted = bare("path=" + real.lexically_relative(above).string());
    for (std::string line; std::getline(modules, line);) {
      if (bare(line) == wanted) return true;
    }
    break;
  }
  return false;
}

bool leads_to_directory(const Path& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored);
}

class DirectoryWalk {
 public:
  DirectoryWalk(Path real_root, const std::vector<std::string>& excludes)
      : root_{std::move(real_root)} {
    for (const std::string& text : excludes) exclusions_.push_back(exclusion_of(text));
    found_.unmatched.insert(excludes.begin(), excludes.end());
  }

  // Links are followed last. The directory's own size is known by then, so the budget does not
  // depend on the order in which the file system lists the names.
  Result<SourceFiles> run(const Path& path, const struct stat& facts) {
    note(add_directory(path, facts, "", ""));
    for (; !links_.empty(); links_.pop_front()) {
      const Link& link = links_.front();
      open_ = link.open;
      note(follow(link));
      if (Status within = found_.expansion.check(link.path.string()); !within)
        return within.error();
    }
    for (const Exclusion& exclusion : exclusions_) note(check_spelling(exclusion));
    std::ranges::sort(found_.files, {}, &SourceFile::name);
    std::ranges::sort(found_.refusals, {}, &Error::message);
    return std::move(found_);
  }

 private:
  struct Link {
    Path path;
    std::string name;
    std::vector<Inode> open;  // the directories around it
  };

  void note(const Status& added) {
    if (!added) found_.refusals.push_back(added.error());
  }

  // The sum that counts the content of this file or directory. Call once for each visit.
  std::uint64_t& sum_for(const struct stat& facts) {
    const bool is_new = visited_.emplace(facts.st_dev, facts.st_ino).second;
    return is_new ? found_.expansion.own_bytes : found_.expansion.added_bytes;
  }

  // `folder` is the directory's path below the root, with a slash at its end. `real_folder` is the
  // same with its links resolved.
  Status add_directory(const Path& path, const struct stat& facts, const std::string& folder,
                       const std::string& real_folder) {
    const Inode id{facts.st_dev, facts.st_ino};
    if (std::ranges::count(open_, id) > 0) {
      return unfit_path(path, "leads back to a directory that contains it; remove the link");
    }
    open_.push_back(id);
    std::uint64_t& sum = sum_for(facts);
    bool has_git = false;
    bool has_others = false;
    std::error_code error;
    for (std::filesystem::directory_iterator each{path, error}, end; !error && each != end;
         each.increment(error)) {
      const std::string name = each->path().filename().string();
      sum += kDirectoryEntryBytes;
      (name == ".git" ? has_git : has_others) = true;
      const bool matches = is_excluded(*each, folder + name) ||
                           (real_folder != folder && is_excluded(*each, real_folder + name));
      if (name.starts_with('.')) {
        found_.hidden.insert(folder + name);
      } else if (matches) {
        found_.excluded.insert(folder + name + (leads_to_directory(*each) ? "/" : ""));
      } else {
        note(add(each->path(), folder + name, real_folder + name));
      }
    }
    open_.pop_back();
    if (error) return unreadable_path(path, error.value());
    // A checkout that has failed leaves only .git.
    if (!has_others && (has_git || is_submodule(path))) found_.missing_submodules.insert(folder);
    return {};
  }

  bool is_excluded(const Path& path, const std::string& name) {
    bool has_match = false;
    for (const Exclusion& each : exclusions_) {
      if (each.pattern.matches(name) && (!each.needs_directory || leads_to_directory(path))) {
        found_.unmatched.erase(each.text);
        has_match = true;
      }
    }
    return has_match;
  }

  // The rest of `path` after the root, which it may reach through links. Empty if there is none.
  [[nodiscard]] std::string name_below_root(const Path& path) const {
    std::error_code ignored;
    const Path whole = std::filesystem::absolute(path, ignored).lexically_normal();
    for (Path above = whole; above.has_relative_path();) {
      above = above.parent_path();
      if (std::filesystem::equivalent(above, root_, ignored)) {
        return whole.string().substr((above / "").string().size());
      }
    }
    return "";
  }

  // `import config/ --exclude config/private/` must not store the private files. So a pattern
  // without a match is read as a path: from the working directory, and then from the root.
  Status check_spelling(const Exclusion& exclusion) {
    if (!found_.unmatched.contains(exclusion.text)) return {};
    std::string typed = exclusion.text;
    std::ranges::replace(typed, '\\', '/');
    for (const Path& path : {Path{typed}, root_ / Path{typed}.relative_path()}) {
      const std::string name = name_below_root(path);
      if (name.empty()) continue;
      const Exclusion meant = exclusion_of('/' + name);
      const auto is_meant = [&](const SourceFile& file) { return meant.covers(file.name); };
      std::error_code ignored;
      if (!std::filesystem::exists(root_ / name, ignored) &&
          std::ranges::none_of(found_.files, is_meant)) {
        if (!exclusion.covers(name)) found_.misspellings.emplace_back(exclusion.text, meant);
        continue;
      }
      found_.unmatched.erase(exclusion.text);
      if (exclusion.covers(name)) break;  // it is right, but the walk has skipped its folder
      return misspelled(exclusion.text, meant);
    }
    return {};
  }

  Status add(const Path& path, std::string name, const std::string& real_name) {
    struct stat facts {};
    if (::lstat(path.c_str(), &facts) != 0) return unreadable_path(path, errno);
    if (!S_ISLNK(facts.st_mode)) return add_target(path, facts, std::move(name), real_name);
    links_.push_back({path, std::move(name), open_});
    return {};
  }

  Status follow(const Link& link) {
    const auto real_name = check_link(link.path);
    if (!real_name) return real_name.error();
    struct stat facts {};
    if (::stat(link.path.c_str(), &facts) != 0) return unreadable_path(link.path, errno);
    return add_target(link.path, facts, link.name, *real_name);
  }

  Status add_target(const Path& path, const struct stat& facts, std::string name,
                    const std::string& real_name) {
    if (S_ISDIR(facts.st_mode))
      return add_directory(path, facts, name + '/', real_name.empty() ? "" : real_name + '/');
    if (!S_ISREG(facts.st_mode)) return unfit_path(path, "is neither a file nor a directory");
    sum_for(facts) += found_.files.emplace_back(source_file(std::move(name), facts)).bytes;
    return {};
  }

  // A link in a pull request must not copy the secrets of the machine that imports it, such as the
  // token in .git/config. The files of a mounted ConfigMap are links into a folder ..TIME.
  // Returns the target's path below the root, without such a folder.
  [[nodiscard]] Result<std::string> check_link(const Path& path) {
    std::error_code error;
    const Path target = std::filesystem::canonical(path, error);
    if (error)
      return unfit_path(path, "is a link that cannot be followed: " + go_errno(error.value()));
    const auto [rest_of_root, below] = std::ranges::mismatch(root_, target);
    const auto refusal = [&](const char* kind) {
      return unfit_path(path,
                        fmt::format("is a link to {}, which is {}", shown(target.string()), kind));
    };
    if (rest_of_root != root_.end())
      return refusal("outside the directory; replace the link with a copy");
    Path reached = root_;
    Path name;
    for (const Path& part : std::ranges::subrange(below, target.end())) {
      reached /= part;
      if (part.native().starts_with("..")) continue;
      if (part.native().starts_with('.')) return refusal("hidden; replace the link with a copy");
      name /= part;
      if (is_excluded(reached, name.string()))
        return refusal("excluded; exclude the link too, or replace it with a copy");
    }
    return name.string();
  }

  const Path root_;
  std::vector<Exclusion> exclusions_;
  std::vector<Inode> open_;  // the directories from the root inwards
  std::set<Inode> visited_;
  std::deque<Link> links_;  // those that are yet to be followed
  SourceFiles found_{.is_directory = true, .files = {}};
};

}  // namespace

Exclusion exclusion_of(const std::string& typed) {
  std::string text = typed;
  const bool needs_directory = text.ends_with('/');
  if (needs_directory) text.pop_back();
  if (text.find('/') == std::string::npos) {
    text.insert(0, "**/");
  } else if (text.starts_with('/') || text.starts_with("./")) {
    text.erase(0, text.find('/') + 1);
  }
  return {typed, Pattern{text}, needs_directory};
}

bool Exclusion::covers(std::string_view path) const {
  for (auto end = path.find('/'); end != std::string_view::npos; end = path.find('/', end + 1)) {
    if (pattern.matches(path.substr(0, end))) return true;
  }
  return !needs_directory && pattern.matches(path);
}

Status Expansion::check(const std::string& path) const {
  if (!has_grown_too_much(added_bytes, own_bytes)) return {};
  return unfit_path(
      path,
      "exceeds the directory's budget: links, YAML aliases and --flatten add more than "
      "64 MiB and 100 times its size. Use fewer of them, or import it in parts");
}

Error misspelled(const std::string& typed, const Exclusion& meant) {
  return {Code::invalid_argument,
          fmt::format("--exclude {} matches nothing, because a path begins at the top of the "
                      "imported directory. Write: --exclude {}",
                      shown(typed), shell_word(meant.text))};
}

Result<SourceFiles> find_source_files(const std::string& path,
                                      const std::vector<std::string>& excludes) {
  struct stat facts {};
  if ((path == "-" ? ::fstat(STDIN_FILENO, &facts) : ::stat(path.c_str(), &facts)) != 0) {
    return unreadable_path(path, errno);
  }
  if (S_ISREG(facts.st_mode)) return SourceFiles{.files = {source_file(path, facts)}};
  if (!S_ISDIR(facts.st_mode) || path == "-") return SourceFiles{};
  std::error_code error;
  DirectoryWalk walk{std::filesystem::canonical(path, error), excludes};
  if (error) return unreadable_path(path, error.value());
  return walk.run(path, facts);
}

}  // namespace quorate::ctl::transfer
