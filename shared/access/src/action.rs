//! The actions that need a permission, such as registering a schema, and the roles that permit each. `infra/policies`
//! says the same in Cedar.

use crate::Resource;
use strum::{EnumMessage, EnumString, IntoStaticStr, VariantArray};

/// A named set of permitted actions. Each role includes the actions of the lower ones, in the order viewer, developer,
/// operator, administrator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum Role {
    /// The lowest role, which may read schemas and settings, and check compatibility.
    Viewer,
    /// The role that may also register schemas and soft-delete them, besides all that a viewer may do.
    Developer,
    /// The role that may also change settings, import, delete permanently and read audit events, besides all that a
    /// developer may do.
    Operator,
    /// The highest role, which may also manage API keys, exporters, grants and custom policies.
    Administrator,
}

impl Role {
    /// All roles, from the lowest to the highest.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the role's name as a grant spells it, such as `viewer`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// An operation for which a request needs permission, such as registering a schema. The doc comments of the variants
/// are the texts of `docs/reference/actions.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumMessage, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "camelCase")]
pub enum Action {
    /// Read version, cluster id, schema types and the OpenAPI document.
    ReadServer,
    /// See a context in the list, and read its description.
    ReadContext,
    /// Read the schemas of a context by id and guid.
    ReadById,
    /// See a subject in lists, read and look up its versions, refer to them.
    ReadSubject,
    /// Read and list KEKs.
    ReadKek,
    /// Read and list the DEKs of a subject, wrapped.
    ReadDek,
    /// Check a schema against a subject.
    CheckCompatibility,
    /// Read a configuration.
    ReadConfig,
    /// Read a mode.
    ReadMode,
    /// Register a schema.
    RegisterSchema,
    /// Register a copy of a version with other tags.
    TagVersion,
    /// Create a version of a DEK.
    CreateDek,
    /// Soft-delete a version.
    DeleteVersion,
    /// Make a soft-deleted version live again.
    UndeleteVersion,
    /// Deprecate, disable and enable a version.
    ChangeVersionState,
    /// Soft-delete a subject.
    DeleteSubject,
    /// Create, change and delete the associations with a subject.
    ChangeAssociations,
    /// Create and discard drafts.
    ChangeDrafts,
    /// Approve a draft, in addition to `registerSchema`; register without a draft where approval is required.
    ApproveDraft,
    /// Register with `force`, in addition to `registerSchema`.
    RegisterUnchecked,
    /// Choose the id of a new version, which moves the counter of the context.
    ImportSchema,
    /// Delete permanently, in addition to the action for the soft delete.
    DeletePermanently,
    /// Rewrap, delete and undelete DEKs.
    ManageDeks,
    /// Get a DEK of a shared KEK in plaintext.
    ReadKeyMaterial,
    /// Create, change, test, delete and undelete KEKs.
    ManageKeks,
    /// Change or delete a configuration or a content rule.
    UpdateConfig,
    /// Change or delete a mode.
    UpdateMode,
    /// Create, describe and delete a context.
    ChangeContext,
    /// Read audit events.
    ReadAudit,
    /// Create, list, rotate and revoke keys.
    ManageKeys,
    /// Read, create, change, pause and delete exporters, which can copy every subject.
    ManageExporters,
    /// Read and change grants and custom policies; explain the permissions of others.
    ManagePolicy,
}

impl Action {
    /// All actions for which a permission can be needed.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the action's name as Cedar policies spell it, such as `registerSchema`.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the lowest role that permits this action.
    pub fn role(self) -> Role {
        match self {
            Self::ReadServer
            | Self::ReadContext
            | Self::ReadById
            | Self::ReadSubject
            | Self::ReadKek
            | Self::ReadDek
            | Self::CheckCompatibility
            | Self::ReadConfig
            | Self::ReadMode => Role::Viewer,
            Self::RegisterSchema
            | Self::TagVersion
            | Self::CreateDek
            | Self::DeleteVersion
            | Self::UndeleteVersion
            | Self::ChangeVersionState
            | Self::DeleteSubject
            | Self::ChangeDrafts
            | Self::ChangeAssociations => Role::Developer,
            Self::RegisterUnchecked
            | Self::ApproveDraft
            | Self::ImportSchema
            | Self::DeletePermanently
            | Self::ManageDeks
            | Self::ReadKeyMaterial
            | Self::ManageKeks
            | Self::UpdateConfig
            | Self::UpdateMode
            | Self::ChangeContext
            | Self::ReadAudit => Role::Operator,
            Self::ManageKeys | Self::ManageExporters | Self::ManagePolicy => Role::Administrator,
        }
    }

    /// Whether this action can be done to a resource of this kind: the registry, a context or a subject. For example,
    /// `registerSchema` applies only to a subject.
    pub fn applies_to(self, resource: Resource<'_>) -> bool {
        match self {
            Self::ReadServer
            | Self::ReadKek
            | Self::ManageKeks
            | Self::ManageKeys
            | Self::ManageExporters
            | Self::ManagePolicy => resource == Resource::Registry,
            Self::ReadContext | Self::ReadById | Self::ImportSchema | Self::ChangeContext => {
                matches!(resource, Resource::Context(_))
            }
            Self::ReadSubject
            | Self::ReadDek
            | Self::CreateDek
            | Self::ManageDeks
            | Self::ReadKeyMaterial
            | Self::CheckCompatibility
            | Self::RegisterSchema
            | Self::TagVersion
            | Self::DeleteVersion
            | Self::UndeleteVersion
            | Self::ChangeVersionState
            | Self::DeleteSubject
            | Self::ChangeAssociations
            | Self::ChangeDrafts
            | Self::ApproveDraft
            | Self::RegisterUnchecked
            | Self::DeletePermanently => matches!(resource, Resource::Subject(_)),
            Self::ReadConfig | Self::ReadMode | Self::UpdateConfig | Self::UpdateMode | Self::ReadAudit => true,
        }
    }
}
